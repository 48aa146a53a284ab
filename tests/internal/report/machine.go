package report

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Machine describes the CPUs, memory, kernel and Go version of this Linux host.
func Machine() (string, error) {
	var files [3]string
	for i, path := range []string{"/proc/cpuinfo", "/proc/meminfo", "/proc/sys/kernel/osrelease"} {
		data, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		files[i] = string(data)
	}
	host, err := hardware(files[0], files[1], runtime.NumCPU())
	return fmt.Sprintf("%s, Linux %s, %s", host, strings.TrimSpace(files[2]), runtime.Version()), err
}

func hardware(cpuinfo, meminfo string, cpus int) (string, error) {
	kb, err := strconv.ParseFloat(strings.TrimSuffix(field(meminfo, "MemTotal"), " kB"), 64)
	if err != nil {
		return "", fmt.Errorf("MemTotal: %w", err)
	}
	kind := "CPUs"
	if slices.Contains(strings.Fields(field(cpuinfo, "flags")), "hypervisor") {
		kind = "virtual CPUs"
	}
	return fmt.Sprintf("%d %s (%s), %.0f GiB", cpus, kind, cmp.Or(field(cpuinfo, "model name"), runtime.GOARCH), kb/(1<<20)), nil
}

// field returns the value of the first line of the form "key: value".
func field(text, key string) string {
	for line := range strings.Lines(text) {
		if k, v, _ := strings.Cut(line, ":"); strings.TrimSpace(k) == key {
			return strings.TrimSpace(v)
		}
	}
	return ""
}

// Revision names the checked-out commit. Changes to docs/ and the README do not count, because the run makes them.
func Revision() string {
	commit, err := exec.Command("git", "rev-parse", "--short", "HEAD").Output()
	if err != nil {
		return "unknown commit"
	}
	name := "commit " + strings.TrimSpace(string(commit))
	if exec.Command("git", "diff", "--quiet", "HEAD", "--", ":/", ":/!docs", ":/!README.md").Run() != nil {
		name += " (modified)"
	}
	return name
}
