package qdevice

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

// The nicknames that the two daemons look for.
const (
	caNickname      = "QNet CA"
	clusterNickname = "Cluster Cert"
)

// keyFile, in the directory of a database, is the PKCS #12 file from which Install has filled it.
const keyFile = "corosyncctl.p12"

// ID identifies a witness by the certificate of its CA.
func ID(ca []byte) string { return fmt.Sprintf("%.8x", sha256.Sum256(ca)) }

// database is the directory of an NSS database.
type database string

func (d database) path(name string) string { return filepath.Join(string(d), name) }

func (d database) exists() bool {
	return nodestate.Exists(d.path("cert9.db")) || nodestate.Exists(d.path("cert8.db"))
}

// tool runs certutil or pk12util. A password is empty, and must not be asked for.
func (d database) tool(ctx context.Context, name string, args ...string) (string, error) {
	password := []string{"-f", os.DevNull}
	if name == "pk12util" {
		password = []string{"-K", "", "-W", ""}
	}
	return host.Run(ctx, append(append([]string{name, "-d", string(d)}, args...), password...)...)
}

func (d database) create(ctx context.Context) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	_, err := host.Run(ctx, "certutil", "-d", string(d), "-N", "--empty-password")
	return err
}

// load imports data, which the tools read only from a file.
func (d database) load(ctx context.Context, data []byte, name string, args ...string) error {
	path := d.path("import")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return err
	}
	_, err := d.tool(ctx, name, append(args, "-i", path)...)
	return errors.Join(err, os.Remove(path))
}

func (d database) fill(ctx context.Context, c *api.Certificate) error {
	err := d.load(ctx, c.CA, "certutil", "-A", "-n", caNickname, "-t", "CT,c,c")
	if err == nil && c.Unnamed != nil { // pk12util keeps the nickname of a certificate that it finds
		err = errors.Join(d.load(ctx, c.Unnamed, "certutil", "-A", "-n", clusterNickname, "-t", ",,"), os.WriteFile(d.path(keyFile), c.Key, 0o600))
	}
	if err != nil {
		return err
	}
	return d.load(ctx, c.Key, "pk12util")
}

// certificate returns the one that lasts longest, because a renewal leaves several under one nickname.
func (d database) certificate(ctx context.Context, nickname string) (latest *x509.Certificate, err error) {
	out, err := d.tool(ctx, "certutil", "-L", "-a", "-n", nickname)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode([]byte(out)); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && (latest == nil || c.NotAfter.After(latest.NotAfter)) {
			latest = c
		}
	}
	if latest == nil {
		return nil, fmt.Errorf("%s has no valid certificate %q", d, nickname)
	}
	return latest, nil
}

// savedKey returns keyFile and its certificate, unless that is no longer the one in use. It saves a slow export.
func (d database) savedKey(ctx context.Context) ([]byte, *x509.Certificate) {
	key, _ := os.ReadFile(d.path(keyFile)) // other tools leave none
	_, saved, err := pkcs12.Decode(key, "")
	if err != nil {
		return nil, nil
	}
	if own, err := d.certificate(ctx, clusterNickname); err != nil || !own.Equal(saved) {
		return nil, nil
	}
	return key, saved
}

func (d database) export(ctx context.Context) (*api.Certificate, error) {
	ca, err := d.certificate(ctx, caNickname)
	if err != nil {
		return nil, err
	}
	if key, own := d.savedKey(ctx); key != nil {
		return &api.Certificate{CA: ca.Raw, Key: key, Unnamed: own.Raw}, nil
	}
	dir, err := os.MkdirTemp("/run", "corosyncctl-key-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "p12")
	if _, err := d.tool(ctx, "pk12util", "-o", path, "-n", clusterNickname); err != nil {
		return nil, err
	}
	key, err := os.ReadFile(path)
	return &api.Certificate{CA: ca.Raw, Key: key}, err
}

const nodeDatabase = database(api.CertificateDir)

// ErrNoCertificate is the error of a node without a database.
var ErrNoCertificate = errors.New("this node has no certificate for the witness")

// Export returns the certificate of this node.
func Export(ctx context.Context) (*api.Certificate, error) {
	if !nodeDatabase.exists() {
		return nil, ErrNoCertificate
	}
	return nodeDatabase.export(ctx)
}

// Installed describes the certificate of this node.
type Installed struct {
	ID, Cluster string
	Expires     time.Time
}

// Inspect reads the certificate of this node.
func Inspect(ctx context.Context) (Installed, error) {
	if !nodeDatabase.exists() {
		return Installed{}, ErrNoCertificate
	}
	ca, err := nodeDatabase.certificate(ctx, caNickname)
	if err != nil {
		return Installed{}, err
	}
	own, err := nodeDatabase.certificate(ctx, clusterNickname)
	if err != nil {
		return Installed{}, err
	}
	in := Installed{ID: ID(ca.Raw), Cluster: own.Subject.CommonName, Expires: own.NotAfter}
	if ca.NotAfter.Before(in.Expires) {
		in.Expires = ca.NotAfter
	}
	return in, nil
}

// Install replaces the certificate of this node. managed lets the daemon delete it along with the witness. backup gets the database
// of another tool.
func Install(ctx context.Context, c *api.Certificate, managed bool, backup *nodestate.Backup) error {
	next := nodeDatabase + ".new"
	defer func() { _ = os.RemoveAll(string(next)) }()
	if err := errors.Join(os.RemoveAll(string(next)), next.create(ctx)); err != nil {
		return err
	}
	// The scripts of corosync-qdevice expect the password file.
	err := errors.Join(next.fill(ctx, c), os.WriteFile(next.path("pwdfile.txt"), nil, 0o600))
	if err == nil && managed {
		err = nodestate.WriteFile(next.path(filepath.Base(api.WitnessMark)), nil, 0o600)
	}
	if err == nil {
		err = discard(backup)
	}
	if err == nil {
		err = os.Rename(string(next), string(nodeDatabase))
	}
	if err != nil {
		return err
	}
	return diskfile.Sync(filepath.Dir(string(nodeDatabase)))
}

// discard deletes a database of corosyncctl, and sets any other aside.
func discard(backup *nodestate.Backup) error {
	if nodestate.Exists(api.WitnessMark) || !nodeDatabase.exists() {
		return os.RemoveAll(string(nodeDatabase))
	}
	return backup.Move(string(nodeDatabase))
}
