package ctl

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

const (
	inlineKey  = "totem.key"
	versionKey = "totem.config_version"
)

// These match lines, so that they also work on a file with a syntax error.
var (
	stampLine = regexp.MustCompile(`(?m)^[ \t]*config_revision[ \t]*:.*\n`)
	keyLine   = regexp.MustCompile(`(?m)^([ \t#\x{a0}]*(?:totem\.)?key\b[ \t:=]*)[^\r\n]{127,}`)
)

func (s *session) showDiff(oldName string, old []byte, newName string, next []byte) {
	s.report.Diff = difference(oldName, old, newName, next)
	s.print(s.report.Diff)
}

// difference returns a unified diff without the cluster key and without the counters that the daemons maintain.
func difference(oldName string, old []byte, newName string, next []byte) string {
	if v := number(next, versionKey); v > 0 && v < number(old, versionKey) {
		next = copyKey(next, old, versionKey)
	}
	mask := braceconf.Redacted
	if key := value(next, inlineKey); key != "" && key != value(old, inlineKey) {
		mask += " (changed)"
	}
	shown := func(text []byte, mask string) string {
		return string(keyLine.ReplaceAll(stampLine.ReplaceAll(text, nil), []byte("${1}"+mask)))
	}
	return udiff.Unified(oldName, newName, shown(old, braceconf.Redacted), shown(next, mask))
}

// sameContent reports whether two files differ at most in their counters.
func sameContent(a, b []byte) bool {
	return bytes.Equal(stampLine.ReplaceAll(a, nil), stampLine.ReplaceAll(copyKey(b, a, versionKey), nil))
}

// hideKey replaces a cluster key in the file with a placeholder, and restoreKey reverses that.
func hideKey(text []byte) []byte {
	if value(text, inlineKey) == "" {
		return text
	}
	hidden, _ := editor.Set(text, inlineKey, braceconf.Redacted) // the text has just been parsed
	return hidden
}

func restoreKey(text, running []byte) []byte {
	if value(text, inlineKey) != braceconf.Redacted {
		return text
	}
	return copyKey(text, running, inlineKey)
}

// copyKey gives a key the value that it has in another file, if both files have it.
func copyKey(text, from []byte, key string) []byte {
	if changed, err := editor.Set(text, key, value(from, key)); err == nil && value(text, key) != "" {
		return changed
	}
	return text
}

func value(text []byte, key string) string {
	v, _ := editor.Get(text, key)
	return v
}

func number(text []byte, key string) int {
	n, _ := strconv.Atoi(value(text, key))
	return n
}

// revisionOf returns the number in a file's stamp.
func revisionOf(text []byte) (uint64, bool) {
	digits, _, _ := strings.Cut(value(text, api.RevisionKey), "-")
	n, err := strconv.ParseUint(digits, 10, 64)
	return n, err == nil
}
