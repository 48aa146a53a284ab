package invite

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/netip"
	"time"
)

const (
	// maxPending bounds the connections that are not accepted yet. A new one displaces the oldest, so idle
	// connections cannot block the invitation.
	maxPending  = 512
	acceptPause = 50 * time.Millisecond
)

// ErrExpired is the error of Accept once the lifetime has ended.
var ErrExpired = errors.New("the invitation has expired")

// Listener is an open invitation.
type Listener struct {
	// Token is for the invited node. If the listener has a wildcard address, the caller must replace it here.
	Token Token

	socket        net.Listener
	authenticated chan net.Conn
	open          context.Context
	cancel        context.CancelFunc
}

// Listen opens a port until the lifetime or ctx ends, or until Close.
func Listen(ctx context.Context, addr netip.AddrPort, lifetime time.Duration) (*Listener, error) {
	expires := time.Now().Add(lifetime)
	cert, err := newCertificate(expires)
	if err != nil {
		return nil, err
	}
	socket, err := (&net.ListenConfig{KeepAliveConfig: keepAlive}).Listen(ctx, "tcp", addr.String())
	if err != nil {
		return nil, err
	}
	head := tokenHead{Version: tokenVersion, Expires: uint32(expires.Unix()), Pin: sha256.Sum256(cert.Certificate[0])}
	_, _ = rand.Read(head.Secret[:]) // never fails
	config := &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, SessionTicketsDisabled: true}
	l := &Listener{
		Token:         Token{netip.AddrPortFrom(addr.Addr(), socket.Addr().(*net.TCPAddr).AddrPort().Port()), head},
		socket:        tls.NewListener(socket, config),
		authenticated: make(chan net.Conn),
	}
	l.open, l.cancel = context.WithDeadlineCause(ctx, expires, ErrExpired)
	context.AfterFunc(l.open, l.Close)
	go l.serve()
	return l, nil
}

func newCertificate(expires time.Time) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{NotBefore: time.Now(), NotAfter: expires}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

func (l *Listener) serve() {
	var pending []context.CancelFunc
	for l.open.Err() == nil {
		conn, err := l.socket.Accept()
		if err != nil {
			time.Sleep(acceptPause) // closed, or out of descriptors
			continue
		}
		ctx, cancel := context.WithCancel(l.open)
		if pending = append(pending, cancel); len(pending) > maxPending {
			pending[0]()
			pending = pending[1:]
		}
		go func() {
			if !l.authenticate(ctx, conn) {
				_ = conn.Close()
			}
		}()
	}
}

// authenticate reports whether the client knows the secret and Accept has taken its connection.
func (l *Listener) authenticate(ctx context.Context, conn net.Conn) bool {
	_ = conn.SetDeadline(time.Now().Add(handshakeTimeout))
	keep := context.AfterFunc(ctx, func() { _ = conn.Close() })
	var secret [secretBytes]byte
	_, err := io.ReadFull(conn, secret[:])
	if !keep() || err != nil || subtle.ConstantTimeCompare(secret[:], l.Token.head.Secret[:]) != 1 {
		return false
	}
	select {
	case l.authenticated <- conn:
		return true
	case <-ctx.Done():
		return false
	}
}

// Accept returns the next client that has the token. Its connection outlives the listener.
func (l *Listener) Accept() (*Conn, error) {
	for {
		select {
		case <-l.open.Done():
			return nil, context.Cause(l.open)
		case conn := <-l.authenticated:
			c := newConn(conn)
			if l.open.Err() == nil && c.Send(struct{}{}) == nil {
				return c, nil
			}
			c.Close()
		}
	}
}

// Close closes the port, and refuses the clients that are waiting.
func (l *Listener) Close() {
	l.cancel()
	_ = l.socket.Close()
}
