package ctl

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// The JSON results of kv. Revisions are strings, because they exceed 2^53 after a restore.
type (
	kvEntry struct {
		Key         *string `json:"key,omitempty"`
		KeyBase64   []byte  `json:"key_base64,omitempty"`
		Value       *string `json:"value,omitempty"`
		ValueBase64 []byte  `json:"value_base64,omitempty"`
		Revision    uint64  `json:"revision,string"`
		Session     bool    `json:"session,omitempty"`
		Deleted     bool    `json:"deleted,omitempty"`
	}
	kvListing struct {
		Revision uint64    `json:"revision,string"`
		Entries  []kvEntry `json:"entries,omitzero"`
	}
	kvDeletion struct {
		Count int `json:"count"`
	}
	kvStatus struct {
		Revision uint64 `json:"revision,string"`
		Oldest   uint64 `json:"oldest,string"`
		Keys     uint64 `json:"keys"`
		Bytes    uint64 `json:"bytes"`
		Sessions uint64 `json:"sessions"`
		Watches  uint64 `json:"watches"`
		Quota    uint64 `json:"quota"`
		// DiskFree is nil with a service of release 0.4.0.
		DiskFree *uint64 `json:"disk_free,omitempty"`
	}
)

func newKVEntry(e kv.Entry, withValue bool) kvEntry {
	out := kvEntry{Revision: e.Revision, Session: e.Session, Deleted: e.Deleted}
	if out.Key, out.KeyBase64 = textOrBytes([]byte(e.Key)); withValue {
		out.Value, out.ValueBase64 = textOrBytes(e.Value)
	}
	return out
}

func textOrBytes(b []byte) (*string, []byte) {
	if utf8.Valid(b) {
		return new(string(b)), nil
	}
	return nil, b
}

func entryLine(e kv.Entry, withValue bool) string {
	if withValue {
		return quoteBytes(e.Key) + "\t" + quoteBytes(string(e.Value)) + "\n"
	}
	return quoteBytes(e.Key) + "\n"
}

// quoteBytes returns printable text as it is, and anything else as a Go string literal.
func quoteBytes(s string) string {
	if !utf8.ValidString(s) || strings.HasPrefix(s, `"`) || strings.ContainsFunc(s, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(s)
	}
	return s
}

func uncertainWrite(err error) error {
	if errors.Is(err, kv.ErrLost) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fail(api.Uncertain, "the write may or may not be applied: %v", explainKVError(err))
	}
	return err
}

func explainKVError(err error) error {
	for cause, outcome := range map[error]api.Outcome{kv.ErrNotFound: notFound, kv.ErrGap: gap, kv.ErrConflict: api.Conflict, kv.ErrInvalid: badUsage} {
		if errors.Is(err, cause) {
			return fail(outcome, "%v", err)
		}
	}
	switch file, isFile := errors.AsType[*fs.PathError](err); {
	case isFile && errors.Is(file, syscall.EPIPE): // the reader has had enough, as head(1)
		return delegated(exitSignalBase + int(syscall.SIGPIPE))
	case errors.Is(err, kv.ErrNotRunning) && errors.Is(err, syscall.ECONNREFUSED):
		return errors.New("the key-value service is not running on this node; start corosync, and run 'corosyncctl kv enable'")
	case errors.Is(err, component.ErrAccess):
		return fmt.Errorf("%w; this user needs a uidgid section in corosync.conf", err)
	case errors.Is(err, component.ErrWaiting):
		return fmt.Errorf("%w\n%s", err, howToContinue)
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the key-value service has not responded in time; see 'corosyncctl status'")
	}
	return err
}
