package component

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Restorer is implemented by a [Service] that must know when a backup has replaced its state.
type Restorer = replica.Restorer

// ErrUncertain says that a restore was interrupted. All nodes will have either the previous state or the backup.
var ErrUncertain = errors.New("the result of the restore is not known")

// Backup is the stream of a backup file; see docs/snapshot-format.md. If it is read slowly, the service does not wait.
type Backup struct {
	// Estimate is roughly its size in bytes, or 0.
	Estimate int64

	conn *Conn
	next func() ([]byte, error)
	part bytes.Reader
}

// dialBackups returns a connection to a service that permits backups, and the estimated size of one.
func dialBackups(ctx context.Context, name string, o Options) (*Conn, int64, error) {
	c, err := Dial(ctx, name, o)
	if err != nil {
		return nil, 0, err
	}
	response, err := c.request(ctx, kindEstimate, nil)
	if errors.Is(err, ErrLost) { // earlier releases disconnect at an unknown request
		err = fmt.Errorf("component %s: the service is of a release without backups, or has just exited", name)
	}
	if err != nil {
		_ = c.Close()
		return nil, 0, err
	}
	size, _ := binary.Varint(response)
	return c, size, nil
}

// OpenBackup takes a snapshot that has every change acknowledged on any node before the call. ctx also applies to the reads.
// Only root and the service's own user may call it.
func OpenBackup(ctx context.Context, name string) (*Backup, error) {
	c, size, err := dialBackups(ctx, name, Options{})
	if err != nil {
		return nil, err
	}
	if _, err := c.request(ctx, kindSave, nil); err != nil {
		_ = c.Close()
		return nil, err
	}
	return &Backup{Estimate: size, conn: c, next: func() ([]byte, error) { return c.request(ctx, kindDownload, nil) }}, nil
}

// Read implements [io.Reader].
func (b *Backup) Read(p []byte) (int, error) {
	if b.part.Len() == 0 {
		part, err := b.next()
		if errors.Is(err, ErrLost) { // without its cause, which may be io.EOF
			err = fmt.Errorf("component %s: %w", b.conn.name, ErrLost)
		}
		if err != nil {
			return 0, err
		}
		b.part.Reset(part)
	}
	return b.part.Read(p)
}

// Close releases the snapshot.
func (b *Backup) Close() error { return b.conn.Close() }

// Restoration is the result of [RestoreBackup].
type Restoration struct {
	// Kept is the path of a backup of the overwritten state, on this node. It may also be set with [ErrUncertain].
	Kept string
	// Token is above all earlier fencing tokens, and below all later ones.
	Token uint64
}

// RestoreBackup replaces the state of a service on all nodes, and disconnects its clients. After an error other than
// [ErrUncertain], the state is unchanged. Only root and the service's own user may call it.
func RestoreBackup(ctx context.Context, name string, file io.Reader) (r Restoration, err error) {
	var kept atomic.Value
	c, _, err := dialBackups(ctx, name, Options{Event: func(path []byte) { kept.Store(string(path)) }})
	if err != nil {
		return r, err
	}
	defer func() { _ = c.Close() }()
	if err := c.upload(ctx, file); err != nil {
		return r, err
	}
	response, err := c.request(ctx, kindRestore, nil)
	if err != nil && ctx.Err() == nil && !errors.Is(err, ErrLost) {
		return r, err
	}
	if r.Kept, _ = kept.Load().(string); err != nil {
		return r, fmt.Errorf("%w: %w", ErrUncertain, err)
	}
	if len(response) != 8 {
		return r, fmt.Errorf("%w: %s", ErrUncertain, response[min(8, len(response)):])
	}
	r.Token = binary.LittleEndian.Uint64(response)
	return r, nil
}

func (c *Conn) upload(ctx context.Context, file io.Reader) error {
	for part := new(bytes.Buffer); ; part.Reset() {
		n, err := part.ReadFrom(io.LimitReader(file, backupPart))
		if err == nil {
			_, err = c.request(ctx, kindUpload, part.Bytes())
		}
		if err != nil || n < backupPart {
			return err
		}
	}
}
