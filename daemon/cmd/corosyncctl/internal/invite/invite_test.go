package invite

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"
)

func listen(t *testing.T, lifetime time.Duration) *Listener {
	t.Helper()
	l, err := Listen(t.Context(), netip.MustParseAddrPort("127.0.0.1:0"), lifetime)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l
}

// offerKey sends "key" to the first client that is accepted.
func offerKey(t *testing.T) Token {
	l := listen(t, time.Hour)
	go func() {
		if c, err := l.Accept(); err == nil {
			l.Close()
			_ = c.Send("key")
			c.Close()
		}
	}()
	return l.Token
}

func fetchKey(t *testing.T, token Token) {
	t.Helper()
	c, err := Dial(t.Context(), token)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var got string
	if err := c.Receive(t.Context(), &got); err != nil || got != "key" {
		t.Fatalf("got %q, %v", got, err)
	}
}

func TestWrongTokensDoNotConsumeTheInvitation(t *testing.T) {
	token := offerKey(t)
	wrongSecret, wrongPin := token, token
	wrongSecret.head.Secret[0]++
	wrongPin.head.Pin[0]++
	for _, wrong := range []Token{wrongSecret, wrongPin} {
		if _, err := Dial(t.Context(), wrong); !errors.Is(err, ErrInvalid) {
			t.Errorf("got %v", err)
		}
	}
	fetchKey(t, token)
}

func TestWrongSecretReceivesNothing(t *testing.T) {
	addr := offerKey(t).Addr.String()
	if _, err := tls.Dial("tcp", addr, &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}); err == nil {
		t.Error("TLS 1.2 is accepted")
	}
	conn, err := tls.Dial("tcp", addr, &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, _ = conn.Write(make([]byte, secretBytes))
	if got, err := io.ReadAll(conn); len(got) > 0 || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestIdleConnectionsDoNotBlock(t *testing.T) {
	token := offerKey(t)
	for range maxPending + 10 {
		conn, err := net.Dial("tcp", token.Addr.String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
	}
	fetchKey(t, token)
}

func TestExpiry(t *testing.T) {
	if _, err := listen(t, time.Millisecond).Accept(); !errors.Is(err, ErrExpired) {
		t.Errorf("got %v", err)
	}
}

func TestTokenText(t *testing.T) {
	for _, addr := range []string{"192.0.2.1:5405", "[2001:db8::1]:1"} {
		want := Token{netip.MustParseAddrPort(addr), tokenHead{Version: tokenVersion, Expires: 7, Pin: [32]byte{1}, Secret: [16]byte{2}}}
		text := want.Encode()
		if got, err := ParseToken(" " + text[:40] + "\r\n" + strings.ToUpper(text[40:])); got != want || err != nil {
			t.Errorf("got %v, %v", got, err)
		}
		for n := range len(text) - 1 {
			for _, damaged := range []string{text[:n], text[:n] + "7" + text[n+1:]} {
				if _, err := ParseToken(damaged); damaged != text && !errors.Is(err, errMalformed) {
					t.Errorf("%s: %v", damaged, err)
				}
			}
		}
	}
}

// Release 0.4.0 accepts only version 1, so it cannot take the invitation for that of a node.
func TestTokenForAWitness(t *testing.T) {
	token := listen(t, time.Hour).Token
	if token.ForWitness() {
		t.Error("a new token is for a witness")
	}
	token.MarkForWitness()
	if parsed, err := ParseToken(token.Encode()); err != nil || !parsed.ForWitness() || parsed.head.Version == 1 {
		t.Errorf("got %+v, %v", parsed.head, err)
	}
}
