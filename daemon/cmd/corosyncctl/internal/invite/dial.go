package invite

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"
)

// ErrInvalid is the cause of every refusal of a token. The listener does not say which case applies.
var ErrInvalid = errors.New("the invitation is wrong, used, cancelled or expired")

// Dial connects to the listener of a token, and waits until it accepts.
func Dial(ctx context.Context, t Token) (*Conn, error) {
	dialer := tls.Dialer{
		NetDialer: &net.Dialer{Timeout: handshakeTimeout, KeepAliveConfig: keepAlive},
		// The pin replaces the verification of a chain and a name.
		Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, VerifyConnection: t.verify},
	}
	conn, err := dialer.DialContext(ctx, "tcp", t.Addr.String())
	if err != nil {
		return nil, t.explain(ctx, err)
	}
	c := newConn(conn)
	if _, err := conn.Write(t.head.Secret[:]); err != nil || c.Receive(ctx, &struct{}{}) != nil {
		c.Close()
		return nil, t.explain(ctx, ErrInvalid)
	}
	return c, nil
}

func (t Token) verify(s tls.ConnectionState) error {
	if sha256.Sum256(s.PeerCertificates[0].Raw) != t.head.Pin {
		return ErrInvalid
	}
	return nil
}

func (t Token) explain(ctx context.Context, err error) error {
	advice := "run 'corosyncctl invite' on a member for a new one"
	if t.ForWitness() {
		advice = "run 'corosyncctl invite --witness' on a member for a new one"
	}
	refused := errors.Is(err, syscall.ECONNREFUSED)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case !refused && !errors.Is(err, ErrInvalid):
		return fmt.Errorf("cannot reach the inviting node; check the route, the MTU, and that its firewall permits TCP port %d: %w", t.Addr.Port(), err)
	case time.Now().After(t.Expires()):
		return fmt.Errorf("%w: it was valid until %s; %s", ErrInvalid, t.Expires().Format(time.DateTime), advice)
	case refused:
		return fmt.Errorf("%w, or a firewall rejects TCP connections to %s; %s", ErrInvalid, t.Addr, advice)
	}
	return fmt.Errorf("%w; %s", ErrInvalid, advice)
}
