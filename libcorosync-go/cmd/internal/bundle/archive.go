package bundle

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
)

// maxMember is the size of one file. Of a longer one, the end is kept.
const maxMember = 16 << 20

const omittedPreface = `This bundle has only recognized keys and log records. ` + braceconf.Redacted + ` marks text that may be a secret.
corosync.conf keeps its line numbers, and config-test.txt names misspelled keys.
Never collected: key files, fence.conf, the log of fence agents, amf.conf, cluster.conf, web configurations,
environment files and command lines.

`

// Archive is a compressed tar file. errors.txt lists its unavailable parts, and omitted.txt what was left out on purpose.
type Archive struct {
	zip             *gzip.Writer
	tar             *tar.Writer
	dir             string
	errors, omitted strings.Builder
	err             error // of writing
}

// New starts the bundle of a host.
func New(w io.Writer, host string) *Archive {
	zip := gzip.NewWriter(w)
	return &Archive{zip: zip, tar: tar.NewWriter(zip), dir: "corosync-" + url.PathEscape(host) + time.Now().Format("-20060102-150405")}
}

// Close completes the archive, and returns the first error of writing it.
func (a *Archive) Close() error {
	a.add("omitted.txt", omittedPreface+a.omitted.String(), nil)
	a.add("errors.txt", a.errors.String(), nil)
	return errors.Join(a.err, a.tar.Close(), a.zip.Close())
}

// Fail records why a file is missing or incomplete.
func (a *Archive) Fail(name string, problem error) {
	text := problem.Error()
	if e, ok := errors.AsType[*fs.PathError](problem); ok { // the path may come from corosync.conf
		text = strings.ReplaceAll(text, e.Path, braceconf.Excerpt(e.Path))
	}
	fmt.Fprintf(&a.errors, "%s: %s\n", name, text)
}

func (a *Archive) omit(name, what string, count int) {
	if count > 0 {
		fmt.Fprintf(&a.omitted, "%s: %s: %d\n", name, what, count)
	}
}

func (a *Archive) add(name, text string, problem error) {
	if problem != nil {
		a.Fail(name, problem)
	}
	if problem != nil && text == "" || a.err != nil {
		return
	}
	text = printable.Escape(text, "\n\t")
	if excess := len(text) - maxMember; excess > 0 {
		_, end, _ := strings.Cut(text[excess:], "\n")
		a.omit(name, "bytes at the start", len(text)-len(end))
		text = end
	}
	header := &tar.Header{Name: a.dir + "/" + name, Mode: 0o600, Size: int64(len(text)), ModTime: time.Now().Truncate(time.Second)}
	if a.err = a.tar.WriteHeader(header); a.err == nil {
		_, a.err = io.WriteString(a.tar, text)
	}
}
