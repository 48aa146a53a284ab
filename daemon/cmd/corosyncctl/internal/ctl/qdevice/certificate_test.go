package qdevice

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type authority struct {
	key *rsa.PrivateKey
	*x509.Certificate
}

func newAuthority(t *testing.T) authority {
	key, err := rsa.GenerateKey(rand.Reader, keyBits)
	must(t, err)
	a := authority{key, &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: caNickname}, NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}}
	der, err := x509.CreateCertificate(rand.Reader, a.Certificate, a.Certificate, key.Public(), key)
	must(t, err)
	a.Certificate, err = x509.ParseCertificate(der)
	must(t, err)
	return a
}

func (a authority) issue(t *testing.T, r *Request, lifetime time.Duration) []byte {
	request, err := x509.ParseCertificateRequest(r.DER)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(int64(lifetime)), RawSubject: request.RawSubject, NotAfter: time.Now().Add(lifetime)}
	der, err := x509.CreateCertificate(rand.Reader, template, a.Certificate, request.PublicKey, a.key)
	must(t, err)
	return der
}

func newRequest(t *testing.T) *Request {
	r, err := NewRequest("prod")
	must(t, err)
	return r
}

func TestCertificateMustMatchTheRequest(t *testing.T) {
	a, r := newAuthority(t), newRequest(t)
	for want, issued := range map[string][]byte{"another key": a.issue(t, newRequest(t), time.Hour), "malformed": []byte("text")} {
		if _, err := r.Complete(a.Raw, issued); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestSavedKeyIsUsedUntilARenewal(t *testing.T) {
	if err := requireNSS(); err != nil {
		t.Skip(err)
	}
	ctx, a, r, d := t.Context(), newAuthority(t), newRequest(t), database(t.TempDir())
	c, err := r.Complete(a.Raw, a.issue(t, r, time.Minute))
	must(t, err)
	must(t, d.create(ctx))
	must(t, d.fill(ctx, c))
	if keys, err := d.tool(ctx, "certutil", "-K"); !strings.Contains(keys, clusterNickname) {
		t.Errorf("the key lacks its nickname: %v\n%s", err, keys)
	}
	if info, err := os.Stat(d.path(keyFile)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the saved key: %v, %v", info, err)
	}
	if key, _ := d.savedKey(ctx); !bytes.Equal(key, c.Key) {
		t.Error("the saved key is not used")
	}
	must(t, d.load(ctx, a.issue(t, r, time.Hour), "certutil", "-A", "-n", clusterNickname, "-t", ",,"))
	if key, _ := d.savedKey(ctx); key != nil {
		t.Error("the saved key is used after a renewal")
	}
}
