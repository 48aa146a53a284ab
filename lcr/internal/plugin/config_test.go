package plugin

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

func TestReadConfig(t *testing.T) {
	path := t.TempDir() + "/corosync.conf"
	if tree, err := readConfig(path); tree != nil || err != nil {
		t.Errorf("without a file: %q, %v", tree, err)
	}
	if _, err := readConfig("/dev/zero"); !errors.Is(err, braceconf.ErrTooLarge) {
		t.Errorf("an endless file: %v", err)
	}
	if err := os.WriteFile(path, []byte("\ufeffamf: {\r\ndamaged\n mode: on\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	head := func(kind, name, value uint32) string {
		return string(ne.AppendUint32(ne.AppendUint32(ne.AppendUint32(nil, kind), name), value))
	}
	want := []byte(head(2, 3, 0) + "amf" + head(1, 4, 3) + "modeon\x00" + head(3, 0, 0))
	if tree, err := readConfig(path); err != nil || !bytes.Equal(tree, want) {
		t.Errorf("%q, %v; want %q", tree, err, want)
	}
}
