package report

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

var beginMarker = regexp.MustCompile(`(?m)^<!-- begin (\S+) -->$`)

// Sections returns the names of the generated sections of a page, in order.
func Sections(page string) []string {
	var names []string
	for _, match := range beginMarker.FindAllStringSubmatch(page, -1) {
		names = append(names, match[1])
	}
	return names
}

// Update replaces the named section of the file with body. After an error the file is unchanged.
func Update(path, name, body string) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	page, err := replace(string(old), name, body)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if err := os.WriteFile(path+".new", []byte(page), 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func replace(page, name, body string) (string, error) {
	begin, end := "<!-- begin "+name+" -->\n", "<!-- end "+name+" -->\n"
	before, rest, _ := strings.Cut(page, begin)
	old, after, found := strings.Cut(rest, end)
	if !found || strings.Count(page, begin) != 1 || beginMarker.MatchString(old) {
		return "", fmt.Errorf("want exactly one section between the lines %q and %q", begin, end)
	}
	return before + begin + "\n" + strings.TrimSpace(body) + "\n\n" + end + after, nil
}

// Table formats a Markdown table. The first column is aligned left, and the others right.
func Table(header []string, rows [][]string) string {
	var b strings.Builder
	line := func(cells []string) { b.WriteString("| " + strings.Join(cells, " | ") + " |\n") }
	line(header)
	b.WriteString("|---|" + strings.Repeat("--:|", len(header)-1) + "\n")
	for _, cells := range rows {
		line(cells)
	}
	return b.String()
}
