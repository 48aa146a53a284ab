//go:build system

package clustertest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The go command fetches the working tree from a local git repository, which validates the module's zip file. All other
// modules come from the module cache.
func TestOutsideModule(t *testing.T) {
	harness.Require(t, harness.Long, "git")
	harness.Must(t, harness.DependOnSources())
	const module, nobody = "github.com/corosync-go/corosync", 65534
	repository := t.TempDir()
	dir, err := os.MkdirTemp("", "outside-") // other users cannot enter t.TempDir
	harness.Must(t, err)
	t.Cleanup(func() { harness.Must(t, os.RemoveAll(dir)) })
	harness.Must(t, os.Chmod(dir, 0o755))
	goEnv := func(name string) string { return strings.TrimSpace(harness.Run(t, "go", "env", name)) }
	env := append(os.Environ(),
		"GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://"+repository+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module,
		"GONOPROXY="+module, "GOSUMDB=off", "GOPROXY=file://"+goEnv("GOMODCACHE")+"/cache/download",
		"GOMODCACHE="+t.TempDir(), "GOFLAGS="+goEnv("GOFLAGS")+" -modcacherw -trimpath", "GOWORK=off", "CGO_ENABLED=0")
	run := func(dir string, argv ...string) {
		t.Helper()
		cmd := exec.Command(argv[0], argv[1:]...)
		cmd.Dir, cmd.Env = dir, env
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", argv, err, out)
		}
	}
	run(repository, "git", "init")
	run("../..", "git", "--git-dir", repository+"/.git", "add", "--all")
	run(repository, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "test")
	run(repository, "git", "tag", "v0.1.0")

	run(".", "cp", "election_test.go", dir)
	run(dir, "go", "mod", "init", "example.com/scheduler")
	run(dir, "go", "mod", "edit", "-require", module+"@v0.1.0")
	run(dir, "go", "test", "-mod=mod", "-c")

	test := exec.Command(filepath.Join(dir, "scheduler.test"), "-test.v")
	test.Dir, test.Env = dir, []string{}
	if os.Geteuid() == 0 {
		test.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	out, err := test.CombinedOutput()
	if t.Logf("%s", out); err != nil || !strings.Contains(string(out), "--- PASS: TestElectionUnderPartition") {
		t.Errorf("the test has not passed: %v", err)
	}
}
