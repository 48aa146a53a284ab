package qdevice

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// keyBits is the size that the scripts of corosync-qdevice use.
const keyBits = 2048

// Request is a new key of a cluster, which awaits its certificate.
type Request struct {
	// DER is the signing request.
	DER []byte
	key *rsa.PrivateKey
}

// NewRequest generates a key. corosync-qnetd compares the subject with the name of the cluster.
func NewRequest(cluster string) (*Request, error) {
	key, err := rsa.GenerateKey(rand.Reader, keyBits)
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: cluster}}, key)
	return &Request{DER: der, key: key}, err
}

// Complete joins the key with the certificate that a CA has issued for it.
//
// It does not use pk12util, whose 600,000 rounds on the empty password would cost every node seconds of CPU time.
func (r *Request) Complete(ca, issued []byte) (*api.Certificate, error) {
	certificate, err := x509.ParseCertificate(issued)
	if err != nil {
		return nil, fmt.Errorf("the certificate from the witness: %w", err)
	}
	if !r.key.PublicKey.Equal(certificate.PublicKey) {
		return nil, errors.New("the witness has issued a certificate for another key")
	}
	key, err := pkcs12.Modern2023.Encode(r.key, certificate, nil, "")
	return &api.Certificate{CA: ca, Key: key, Unnamed: issued}, err
}
