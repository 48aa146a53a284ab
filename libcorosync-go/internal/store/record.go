package store

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// recordTimeout bounds the wait for the other process of a replacement, which has the file open for one transaction.
const recordTimeout = 10 * time.Second

// withRecord opens the voting record for one call of f.
func (d *Dir) withRecord(f func(*bolt.DB) error) error {
	path := filepath.Join(d.path, "record.db")
	try := func() error {
		db, err := openDatabase(path, recordTimeout)
		if err != nil {
			return err
		}
		return errors.Join(guard(func() error { return f(db) }), db.Close())
	}
	err := try()
	if errors.Is(err, errDamaged) {
		if err = d.discard(path, err, "this node does not vote until it has rejoined a primary"); err == nil {
			err = try()
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// ReadRecord returns the voting record, which is blank on a new node.
func (d *Dir) ReadRecord() (r replica.Record, err error) {
	err = d.withRecord(func(db *bolt.DB) error {
		return db.View(func(tx *bolt.Tx) error { return getHead(tx, &r) })
	})
	return r, err
}

// WriteRecord stores the voting record, unless another process has stored a later one.
func (d *Dir) WriteRecord(r replica.Record) error {
	return d.withRecord(func(db *bolt.DB) error {
		return db.Update(func(tx *bolt.Tx) error {
			var old replica.Record
			if err := getHead(tx, &old); err != nil || later(old, r) {
				return err
			}
			return putHead(tx, r)
		})
	})
}

func later(a, b replica.Record) bool {
	return a.Highest() > b.Highest() || a.Highest() == b.Highest() && a.Last.Number > b.Last.Number
}
