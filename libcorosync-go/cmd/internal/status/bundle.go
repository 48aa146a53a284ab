package status

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	// maxMember is the size of one file of a bundle. Of a longer one, the end is kept.
	maxMember      = 16 << 20
	commandTimeout = 20 * time.Second
	redacted       = "[redacted]"
)

// secretLine matches totem.key, also in a comment, and the secrets that other software keeps in the file or in cmap.
var secretLine = regexp.MustCompile(`(?im)^([ \t#]*(?:(?:[\w.]*\.)?key|[\w.-]*(?:secret|passw)[\w.-]*)[ \t]*:[ \t]*)(.*?)[ \t\r]*$`)

// bundle collects files for a bug report. A part that is unavailable is listed in errors.txt.
type bundle struct {
	archive *tar.Writer
	dir     string
	secrets [][]byte
	errors  strings.Builder
	err     error // of writing the archive
}

// writeBundle writes a support bundle to a new file, or to standard output for "-".
func (r *runner) writeBundle(ctx context.Context, path string) (err error) {
	out := r.stdout
	if path != "-" {
		f, openErr := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if openErr != nil {
			return openErr
		}
		defer func() {
			if err = errors.Join(err, f.Close()); err != nil {
				_ = os.Remove(path) // it is incomplete
				return
			}
			_, err = fmt.Fprintf(r.stdout, "Wrote %s. It has no keys, but names, addresses and logs.\n", printable(path))
		}()
		out = f
	}
	host, _ := os.Hostname()
	zipped := gzip.NewWriter(out)
	b := &bundle{archive: tar.NewWriter(zipped), dir: "corosync-" + filepath.Base(printable(host)) + time.Now().Format("-20060102-150405")}
	conf := readLocalConfig()
	b.learnSecrets(&conf)
	b.add("corosync.conf", secretLine.ReplaceAll([]byte(conf.text), []byte("${1}"+redacted)), conf.err)
	r.bundleCluster(ctx, b)
	b.addHost(ctx, &conf)
	b.add("errors.txt", []byte(b.errors.String()), nil)
	return errors.Join(b.err, ctx.Err(), b.archive.Close(), zipped.Close())
}

// learnSecrets finds the values that must not appear in any file, whatever has logged them.
func (b *bundle) learnSecrets(conf *localConfig) {
	key, _ := readEnd(conf.keyfile) // what cannot be read here is in no log either
	candidates := [][]byte{bytes.TrimSpace(key)}
	for _, m := range secretLine.FindAllStringSubmatch(conf.text, -1) {
		candidates = append(candidates, []byte(m[2]))
	}
	const shortest = 8 // a shorter text would match by chance
	for _, secret := range candidates {
		if len(secret) >= shortest {
			b.secrets = append(b.secrets, secret)
		}
	}
}

func (r *runner) bundleCluster(ctx context.Context, b *bundle) {
	incidents, c, err := r.allIncidents(ctx)
	b.addJSON("incidents.json", incidents, err)
	if c == nil {
		b.add("status.json", nil, errors.New("the daemon could not be queried"))
		return
	}
	var text bytes.Buffer
	c.width = 0
	c.Text(&text)
	b.add("status.txt", text.Bytes(), nil)
	b.addJSON("status.json", c, nil)
	for name, pattern := range map[string]string{"cmap": "*", "stats": "stats.*"} {
		err := r.within(ctx, func(ctx context.Context) error {
			views, _, err := r.source.ask(ctx, []string{pattern})
			for _, v := range views {
				for key := range v.Keys {
					if secretLine.MatchString(key + ":") {
						v.Keys[key] = redacted
					}
				}
				b.addJSON(fmt.Sprintf("node%d/%s.json", v.Node, name), v, nil)
			}
			return err
		})
		if err != nil {
			b.add(name+".json", nil, err)
		}
	}
}

func (b *bundle) addHost(ctx context.Context, conf *localConfig) {
	files := map[string]string{"proc-net-snmp.txt": "/proc/net/snmp", "proc-net-dev.txt": "/proc/net/dev", "kernel.txt": "/proc/version"}
	if conf.logfile != "" {
		files["corosync.log"] = conf.logfile
	}
	for name, path := range files {
		text, err := readEnd(path)
		b.add(name, text, err)
	}
	for name, argv := range map[string][]string{
		"version.txt": {"corosync", "-v"}, "config-test.txt": {"corosync", "-t"}, "blackbox.txt": {"corosync-blackbox"},
		"journal.txt": {"journalctl", "--unit=corosync", "--lines=20000", "--output=short-iso-precise", "--no-pager"},
		"ip-addr.txt": {"ip", "-s", "-d", "addr"}, "ip-route.txt": {"ip", "route", "show", "table", "all"},
	} {
		ctx, cancel := context.WithTimeout(ctx, commandTimeout)
		text, err := exec.CommandContext(ctx, sibling(argv[0]), argv[1:]...).CombinedOutput()
		cancel()
		b.add(name, text, err)
	}
}

// sibling prefers the program that is installed beside this one.
func sibling(program string) string {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), program)); err == nil {
			return path
		}
	}
	return program
}

// readEnd reads the last maxMember bytes of a regular file. A log may also be a pipe or a device, which would block.
func readEnd(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return io.ReadAll(io.NewSectionReader(f, max(info.Size()-maxMember, 0), maxMember))
}

func (b *bundle) addJSON(name string, v any, err error) {
	var text []byte
	if err == nil {
		text, err = json.MarshalIndent(v, "", "  ")
	}
	b.add(name, text, err)
}

func (b *bundle) add(name string, text []byte, problem error) {
	if problem != nil {
		fmt.Fprintf(&b.errors, "%s: %v\n", name, problem)
	}
	if problem != nil && len(text) == 0 || b.err != nil {
		return
	}
	for _, secret := range b.secrets {
		text = bytes.ReplaceAll(text, secret, []byte(redacted))
	}
	text = text[max(len(text)-maxMember, 0):]
	if b.err = b.archive.WriteHeader(&tar.Header{Name: b.dir + "/" + name, Mode: 0o600, Size: int64(len(text)), ModTime: time.Now()}); b.err == nil {
		_, b.err = b.archive.Write(text)
	}
}
