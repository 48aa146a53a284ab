package braceconf

import (
	"fmt"
	"strings"
)

// Dialect selects how a line is read. In all of them, a line that starts with "#" is a comment.
type Dialect int

const (
	// Corosync is corosync.conf, with upstream's limits and error texts. A value cannot contain "{".
	Corosync Dialect = iota
	// Lenient is Corosync for callers that need what a damaged file still yields. Only the limits of a file are errors.
	Lenient
	// Fence is fence.conf. A value may contain braces, and a comment may follow anything but an agent's option. Errors
	// quote nothing, because any line may hold a password.
	Fence
	// AMF is amf.conf. A Name is the whole line without its brace, because the items of a list have no key.
	AMF
)

// maxLine bounds a line of fence.conf and amf.conf, in bytes.
const maxLine = 8192

var unmatchedBrace = map[Dialect]string{Corosync: "Unexpected closing brace", Fence: "no section is open", AMF: "unmatched }"}

// checkClosed reports a section that is open at the end of the file.
func (s *scanner) checkClosed() error {
	switch in := s.open[s.depth()]; {
	case s.depth() == 0 || s.dialect == Lenient:
		return nil
	case s.dialect == Fence:
		return &Error{s.open[1].Line, "the device section is not closed"}
	case s.dialect == AMF:
		return &Error{in.Line, "the block is not closed"}
	}
	return &Error{s.line, "Missing closing brace"}
}

// classify reads a line. With a problem, the token is what the line probably means.
func (s *scanner) classify(line string) (t token, problem string) {
	if s.dialect == Corosync || s.dialect == Lenient {
		return corosyncLine(line, s.open[s.depth()].pathLen)
	}
	if len(strings.TrimRight(line, "\r\n")) > maxLine {
		return t, fmt.Sprintf("the line is too long; the limit is %d bytes", maxLine)
	}
	const optionsDepth = 2
	if line = strings.TrimSpace(line); s.dialect == Fence && (s.depth() != optionsDepth || strings.HasPrefix(line, "}")) {
		line = cutComment(line)
	}
	key, value, hasColon := strings.Cut(line, ":")
	switch name, opens := strings.CutSuffix(line, "{"); {
	case line == "" || line[0] == '#':
		return t, ""
	case line == "}":
		return token{kind: closing}, ""
	case s.dialect == Fence && hasColon:
		return token{setting, strings.TrimSpace(key), strings.TrimSpace(value)}, ""
	case opens:
		return token{kind: opening, name: strings.TrimSpace(name)}, ""
	case s.dialect == AMF:
		return token{kind: setting, name: line}, ""
	}
	return t, `expected "key: value", "section {" or "}"`
}

// cutComment removes a comment that follows white space.
func cutComment(line string) string {
	const space = " \t\f"
	for i := 1; i < len(line); i++ {
		if line[i] == '#' && strings.IndexByte(space, line[i-1]) >= 0 {
			return strings.TrimRight(line[:i], space)
		}
	}
	return line
}
