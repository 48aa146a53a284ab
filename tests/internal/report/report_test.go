package report

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func section(name, body string) string {
	return "<!-- begin " + name + " -->\n" + body + "<!-- end " + name + " -->\n"
}

// updated applies Update to a file with the given content, and returns the new content.
func updated(t *testing.T, page, name, body string) (string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
		t.Fatal(err)
	}
	updateErr := Update(path, name, body)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data), updateErr
}

func TestUpdateReplacesOneSection(t *testing.T) {
	before, after := "# Title\n"+section("A/knet-aes", "kept\n")+"text\n", "## Method\n"+section("B", "")
	want := before + section("A/knet", "\nnew\n\n") + after
	for _, page := range []string{before + section("A/knet", "old\n") + after, before + section("A/knet", "") + after, want} {
		if got, err := updated(t, page, "A/knet", "new\n"); err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	if got := Sections(want); !slices.Equal(got, []string{"A/knet-aes", "A/knet", "B"}) {
		t.Errorf("Sections = %q", got)
	}
}

func TestUpdateRefusesDamagedMarkers(t *testing.T) {
	for name, page := range map[string]string{
		"missing":   section("B", "b\n"),
		"no end":    "<!-- begin A -->\n## Method\n",
		"reversed":  "<!-- end A -->\n<!-- begin A -->\n",
		"duplicate": section("A", "") + section("A", ""),
		"nested":    section("A", section("B", "b\n")),
	} {
		if got, err := updated(t, page, "A", "new"); err == nil || got != page {
			t.Errorf("%s: got %q, %v; want an error and no change", name, got, err)
		}
	}
}

func TestHardware(t *testing.T) {
	const meminfo = "MemTotal:        8130000 kB\n"
	for cpuinfo, want := range map[string]string{
		"model\t: 17\nmodel name\t: Example 9\nflags\t: fpu hypervisor\n": "4 virtual CPUs (Example 9), 8 GiB",
		"processor\t: 0\n": "4 CPUs (" + runtime.GOARCH + "), 8 GiB",
	} {
		if got, err := hardware(cpuinfo, meminfo, 4); err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	if _, err := hardware("", "", 4); err == nil || !strings.Contains(err.Error(), "MemTotal") {
		t.Errorf("empty meminfo: %v", err)
	}
}
