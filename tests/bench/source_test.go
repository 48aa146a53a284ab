//go:build linux

package bench

import (
	"regexp"
	"strings"
	"testing"
)

// sourceLine matches the commit and machine of a table, in the visible form or as a comment.
var sourceLine = regexp.MustCompile(`(?m)^(?:<sub>|<!-- )Measured at (.*)\.(?:</sub>| -->)$`)

// shareSource hides the most frequent source of the tables, and returns a sentence that states it once. Each table keeps
// its own in a comment, so that a later run of some tables cannot change the attribution of the others.
func shareSource(page string) (rewritten, sentence string) {
	count, common := map[string]int{}, ""
	for _, match := range sourceLine.FindAllStringSubmatch(page, -1) {
		count[match[1]]++
		if count[match[1]] > count[common] {
			common = match[1]
		}
	}
	rewritten = sourceLine.ReplaceAllStringFunc(page, func(line string) string {
		if source := sourceLine.FindStringSubmatch(line)[1]; source != common {
			return visibleSource(source)
		}
		return "<!-- Measured at " + common + ". -->"
	})
	if len(count) > 1 {
		return rewritten, "Unless a table names another source, it was measured at " + common + "."
	}
	return rewritten, "All tables were measured at " + common + "."
}

func visibleSource(source string) string { return "<sub>Measured at " + source + ".</sub>" }

func TestShareSource(t *testing.T) {
	a, b := visibleSource("commit a")+"\n", visibleSource("commit b")+"\n"
	page, sentence := shareSource(a + a)
	if strings.Contains(page, "<sub>") || sentence != "All tables were measured at commit a." {
		t.Errorf("one source: %q, %q", page, sentence)
	}
	page, sentence = shareSource(page + b + b + b)
	if !strings.HasPrefix(page, a+a) || strings.Contains(page, b) ||
		sentence != "Unless a table names another source, it was measured at commit b." {
		t.Errorf("two sources: %q, %q", page, sentence)
	}
}
