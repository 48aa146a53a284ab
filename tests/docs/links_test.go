package docs

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/manual"
)

const root = "../.."

// foreignManPages are the manual pages of other projects that the documentation may cite.
var foreignManPages = []string{
	"corosync-qdevice.8", "corosync-qnetd.8", "dlm_controld.8", "sbd.8",
	"flock.1", "getent.1", "nsenter.1", "nft.8", "nsswitch.conf.5",
}

var manReference = regexp.MustCompile(`([A-Za-z][\w.-]*)\(([13578])\)`)

// sourceFiles returns the files below dir, without build output and version control.
func sourceFiles(t *testing.T, dir string) []string {
	t.Helper()
	ignored := []string{root + "/build", root + "/dist", root + "/bin", root + "/.git"}
	var files []string
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(ignored, path):
			return filepath.SkipDir
		case entry.Type().IsRegular() && !slices.Contains(ignored, path):
			files = append(files, path)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("listing %s: %d files, error %v", dir, len(files), err)
	}
	return files
}

func allPages(t *testing.T) map[string]*manual.Page {
	t.Helper()
	pages := map[string]*manual.Page{}
	for _, path := range sourceFiles(t, root) {
		if filepath.Ext(path) == ".md" {
			pages[path] = manual.Read(t, path)
		}
	}
	return pages
}

// checkLink returns the file that a link points to. An external link is checked for its form only, and yields "".
func checkLink(pages map[string]*manual.Page, from, link string) (string, error) {
	u, err := url.Parse(link)
	switch {
	case err != nil:
		return "", err
	case u.Scheme == "https" && u.Host != "":
		return "", nil
	case link == "" || u.Scheme != "" || u.Host != "" || filepath.IsAbs(u.Path):
		return "", errors.New("neither a relative path nor an https URL")
	}
	target := from
	if u.Path != "" {
		target = filepath.Join(filepath.Dir(from), u.Path)
	}
	if _, err := os.Stat(target); err != nil {
		return "", err
	}
	if page := pages[target]; u.Fragment != "" && (page == nil || !page.Anchors[u.Fragment]) {
		return "", errors.New("no such heading")
	}
	return target, nil
}

func TestLinks(t *testing.T) {
	pages := allPages(t)
	linked := map[string]bool{}
	for path, page := range pages {
		for _, link := range page.Links {
			target, err := checkLink(pages, path, link.Target)
			if err != nil {
				t.Errorf("%s: link %q: %v", path, link.Target, err)
			}
			linked[target] = true
		}
	}
	for _, image := range sourceFiles(t, root+"/docs/images") {
		if !linked[image] {
			t.Errorf("no page shows %s", image)
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	pages := allPages(t)
	for _, link := range []string{"", "missing.md", "#missing", "docs/install.md#missing", "LICENSE#x", "/README.md", "http://example.org"} {
		if _, err := checkLink(pages, root+"/README.md", link); err == nil {
			t.Errorf("link %q was accepted", link)
		}
	}
}

func TestManPageReferences(t *testing.T) {
	section3 := t.TempDir()
	generate := exec.Command("go", "run", "./packaging/gen", "man3", "include/corosync", section3)
	generate.Dir = root
	if out, err := generate.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", generate, err, out)
	}
	known := slices.Clone(foreignManPages)
	for _, path := range append(sourceFiles(t, root+"/packaging/man"), sourceFiles(t, section3)...) {
		known = append(known, filepath.Base(path))
	}
	references := 0
	for path, page := range allPages(t) {
		for _, match := range manReference.FindAllStringSubmatch(page.Prose, -1) {
			references++
			if !slices.Contains(known, match[1]+"."+match[2]) {
				t.Errorf("%s: %s is neither a manual page of this project nor in foreignManPages", path, match[0])
			}
		}
	}
	if references == 0 {
		t.Error("found no references to manual pages")
	}
}

func TestIndexListsEveryPageOnce(t *testing.T) {
	listed := map[string]int{}
	for _, link := range manual.Read(t, root+"/docs/README.md").Links {
		if link.InTable && slices.Contains([]string{"Operating", "Reference", "Programming", "Internals"}, link.Section) {
			listed[link.Target]++
		}
	}
	for _, path := range sourceFiles(t, root+"/docs") {
		name := strings.TrimPrefix(path, root+"/docs/")
		if filepath.Ext(name) == ".md" && name != "README.md" && listed[name] != 1 {
			t.Errorf("the tables of docs/README.md list %s %d times, want once", name, listed[name])
		}
	}
	if !slices.ContainsFunc(manual.Read(t, root+"/README.md").Links, func(l manual.Link) bool { return l.Target == "docs/README.md" }) {
		t.Error("the README does not link to docs/README.md")
	}
}
