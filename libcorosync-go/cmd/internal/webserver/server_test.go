package webserver

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"
)

const (
	withTLS = "tls_server_config:\n  cert_file: server.pem\n  key_file: server.pem\n"
	refused = 0 // instead of a status, if the handshake fails
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func configure(t *testing.T, text string) {
	t.Helper()
	must(t, os.WriteFile("web.yml", []byte(text), 0o600))
}

// issue writes a self-signed certificate and its key to one file.
func issue(t *testing.T, file string) tls.Certificate {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	must(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	must(t, os.WriteFile(file, text, 0o600))
	pair, err := tls.X509KeyPair(text, text)
	must(t, err)
	return pair
}

func trusting(server tls.Certificate, own ...tls.Certificate) *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(server.Leaf)
	return &tls.Config{RootCAs: roots, Certificates: own}
}

type logLines chan string

func (l logLines) Write(p []byte) (int, error) { l <- string(p); return len(p), nil }

// start serves until the test ends.
func start(t *testing.T, config string) (url string, logged logLines, err error) {
	t.Helper()
	configure(t, config)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ready, ended, logged := make(chan string), make(chan error), make(logLines, 100)
	s := Server{
		Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), ConfigFile: "web.yml", Log: log.New(logged, "", 0),
		Ready: func(url string) { ready <- url },
	}
	go func(ctx context.Context) { ended <- s.Serve(ctx, l) }(t.Context())
	select {
	case url = <-ready:
		t.Cleanup(func() { must(t, <-ended) })
	case err = <-ended:
	}
	return url, logged, err
}

func expect(t *testing.T, want int, url string, config *tls.Config) {
	t.Helper()
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true, ForceAttemptHTTP2: true}}
	got := refused
	response, err := client.Get(url)
	if err == nil {
		got, err = response.StatusCode, response.Body.Close()
	}
	if got != want {
		t.Errorf("%s: status %d, want %d: %v", url, got, want, err)
	}
}

func TestPasswords(t *testing.T) {
	t.Chdir(t.TempDir())
	client := trusting(issue(t, "server.pem"))
	hash, err := bcrypt.GenerateFromPassword([]byte("right"), bcrypt.MinCost)
	must(t, err)
	for _, transport := range []string{"", withTLS} {
		url, _, err := start(t, fmt.Sprintf("%sbasic_auth_users:\n  ops: %s\n", transport, hash))
		must(t, err)
		for login, want := range map[string]int{"": 401, "ops:wrong@": 401, "other:right@": 401, "ops:right@": 200} {
			expect(t, want, strings.Replace(url, "//", "//"+login, 1), client)
		}
	}
}

func TestClientCertificatesAndRenewal(t *testing.T) {
	t.Chdir(t.TempDir())
	server, client := issue(t, "server.pem"), issue(t, "client.pem")
	url, logged, err := start(t, withTLS+"  client_ca_file: client.pem\n  client_auth_type: RequireAndVerifyClientCert\n")
	must(t, err)
	expect(t, 200, url, trusting(server, client))
	expect(t, refused, url, trusting(server))
	if line := <-logged; !strings.Contains(line, "provide a certificate") {
		t.Errorf("logged %q", line)
	}
	newServer, newClient := issue(t, "server.pem"), issue(t, "client.pem")
	expect(t, 200, url, trusting(newServer, newClient))
	expect(t, refused, url, trusting(newServer, client))
}

func TestInvalidFileIsNotQuoted(t *testing.T) {
	t.Chdir(t.TempDir())
	issue(t, "server.pem")
	for config, want := range map[string]string{
		"SECRET: SECRET":                                 "line 1: unknown key",
		"basic_auth_users: SECRET":                       "line 1: the value has the wrong type",
		"basic_auth_users: {SECRET: a, SECRET: b}":       "line 1: the key is repeated",
		"basic_auth_users:\n a: *SECRET":                 "invalid YAML",
		"basic_auth_users:\n a: @SECRET":                 "line 2: invalid YAML",
		"basic_auth_users:\n a: SECRET":                  "not a bcrypt hash",
		"tls_server_config: {key: SECRET}":               "needs cert or cert_file",
		"tls_server_config: {cert: a, key: SECRET}":      "not a matching pair",
		"tls_server_config: {cert: a, key_file: SECRET}": "cannot read key_file: no such file",
		"http_server_config: {headers: {SECRET: a}}":     "in headers",
		withTLS + "  client_ca_file: SECRET":             "client_ca_file: no such file",
		withTLS + "  client_ca: SECRET":                  "needs client_auth_type",
		withTLS + "  client_auth_type: SECRET":           "unknown client_auth_type",
		withTLS + "  min_version: SECRET":                "unknown TLS version",
	} {
		_, _, err := start(t, config)
		if got := fmt.Sprint(err); !strings.HasPrefix(got, "web.yml: ") || !strings.Contains(got, want) || strings.Contains(got, "SECRET") {
			t.Errorf("%q: %v, want %q", config, err, want)
		}
	}
}

func TestFileBreaksWhileServing(t *testing.T) {
	t.Chdir(t.TempDir())
	client := trusting(issue(t, "server.pem"))
	for config, want := range map[string]int{"": 500, withTLS: refused} {
		url, logged, err := start(t, config)
		must(t, err)
		configure(t, "SECRET: SECRET")
		for range 5 {
			expect(t, want, url, client)
		}
		if line := <-logged; line != "refusing requests: web.yml: line 1: unknown key\n" || len(logged) > 0 {
			t.Errorf("logged %q and %d more", line, len(logged))
		}
		configure(t, config)
		expect(t, 200, url, client)
	}
}
