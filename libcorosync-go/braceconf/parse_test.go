package braceconf

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// outline prints a tree on one line.
func outline(body []Statement) string {
	var b strings.Builder
	for _, s := range body {
		if s.Section {
			fmt.Fprintf(&b, "%s(%s)", s.Name, outline(s.Body))
		} else {
			fmt.Fprintf(&b, "%s=%s;", s.Name, s.Value)
		}
	}
	return b.String()
}

var examples = []struct {
	dialect             Dialect
	text, want, problem string
}{
	{Corosync, "\ufeffa: {\r\n# c\r\n\u00a0k: à # }\r\n}", "a(k=à # };)", ""},
	{Corosync, "a {\nk: v\nl: {x\n}", "a(k=v;)", "3: Extra characters after opening"},
	{Corosync, "a {\n\n", "a()", "2: Missing closing brace"},
	{Lenient, "}\na { # c\nwrong\nl: {x\nk: v\n} # c\nb {", "a(k=v;)b()", ""},
	{Fence, "a { # c\rk: v # c\rb {\rp: x #{\r} # c\r}", "a(k=v;b(p=x #{;))", ""},
	{Fence, "\xff\xfe#\x00", "", "UTF-16"},
	{AMF, "\ufeffa = b {\r\nx: y # z\r\n}", "a = b(x: y # z=;)", ""},
	{AMF, "a {\nb {\n", "a(b())", `2: the block is not closed`},
	{AMF, "\xfe\xff\x00#", "", "UTF-16"},
	{AMF, "a {\r}\r", "", "carriage return"},
}

func TestDialects(t *testing.T) {
	for _, e := range examples {
		body, err := Parse(e.text, e.dialect)
		if outline(body) != e.want || (err == nil) != (e.problem == "") || !strings.Contains(fmt.Sprint(err), e.problem) {
			t.Errorf("%q: %s, %v; want %s, %s", e.text, outline(body), err, e.want, e.problem)
		}
	}
}

func TestLimits(t *testing.T) {
	lines := func(n int) string { return strings.Repeat("\n", n) }
	line := func(n int) string { return strings.Repeat("#", n) + "\n" }
	nested := func(n int) string { return strings.Repeat("a {\n", n) + strings.Repeat("}\n", n) }
	for _, c := range []struct {
		dialect Dialect
		text    func(int) string
		limit   int
		want    string
	}{
		{Corosync, lines, MaxLines, "limit is 131072"},
		{Corosync, line, CorosyncMaxLine, "Line too long"},
		{Corosync, nested, 127, "path too long"},
		{Lenient, line, MaxSize - 1, "limit is 16 MiB"},
		{Fence, line, maxLine, "limit is 8192 bytes"},
		{AMF, nested, maxDepth, "limit is 128"},
	} {
		_, at := Parse(c.text(c.limit), c.dialect)
		if _, past := Parse(c.text(c.limit+1), c.dialect); at != nil || !strings.Contains(fmt.Sprint(past), c.want) {
			t.Errorf("%s: at the limit: %v; past it: %v", c.want, at, past)
		}
	}
}

// checkPositions verifies that statements are in file order and come from their lines. It returns the last line used.
func checkPositions(t *testing.T, body []Statement, lines []string, after int, closed bool) int {
	for _, s := range body {
		if s.Line <= after || !strings.Contains(lines[s.Line-1], s.Name) || !strings.Contains(lines[s.Line-1], s.Value) {
			t.Fatalf("%+v is misplaced after line %d", s, after)
		}
		after = checkPositions(t, s.Body, lines, s.Line, closed)
		if s.Section && (closed || s.End != 0) && (s.End <= after || !strings.Contains(lines[s.End-1], "}")) {
			t.Fatalf("%+v has the wrong end", s)
		}
		after = max(after, s.End)
	}
	return after
}

func FuzzParse(f *testing.F) {
	for _, e := range examples {
		f.Add(e.text, uint8(e.dialect))
	}
	f.Fuzz(func(t *testing.T, text string, n uint8) {
		d := Dialect(n) % (AMF + 1)
		body, err := Parse(text, d)
		decoded, _ := d.decode(text)
		lines := strings.Split(decoded, "\n")
		checkPositions(t, body, lines, 0, err == nil && d != Lenient)
		if err != nil {
			if e, ok := errors.AsType[*Error](err); !ok || e.Line < 1 || e.Line > len(lines) || e.Text == "" {
				t.Fatalf("the error names no line of the file: %v", err)
			}
			return
		}
		same := func(text string, d Dialect) {
			if again, err := Parse(text, d); err != nil || !reflect.DeepEqual(again, body) {
				t.Fatalf("%q in dialect %d: %s, %v; want %s", text, d, outline(again), err, outline(body))
			}
		}
		if d == Corosync {
			same(text, Lenient)
		}
		if len(text) < CorosyncMaxLine-1 && !strings.ContainsAny(text, "\r\ufeff") {
			same("\ufeff "+strings.ReplaceAll(text, "\n", "\r\n\t")+"\n# {", d)
		}
	})
}
