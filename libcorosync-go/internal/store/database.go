package store

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime/debug"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// version is that of both databases.
const version = 1

var (
	errDamaged = errors.New("the file is damaged")
	castagnoli = crc32.MakeTable(crc32.Castagnoli)

	bucketMeta, keyHead = []byte("meta"), []byte("head")
)

// guard turns the panics and memory faults of bbolt on a damaged file into an error.
func guard(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: %v", errDamaged, r)
		}
	}()
	return f()
}

// openDatabase opens or creates a database, and waits at most for timeout while another process has it.
func openDatabase(path string, timeout time.Duration) (db *bolt.DB, err error) {
	info, statErr := os.Stat(path)
	created := statErr != nil || info.Size() == 0
	err = guard(func() error {
		open := func(path string, flags int, mode os.FileMode) (*os.File, error) {
			return openVerified(path, flags, mode, timeout)
		}
		db, err = bolt.Open(path, 0o600, &bolt.Options{Timeout: timeout, FreelistType: bolt.FreelistMapType, OpenFile: open})
		return err
	})
	var errno syscall.Errno
	switch {
	case err == nil && created:
		if err = syncDir(filepath.Dir(path)); err != nil {
			_ = db.Close()
		}
	case err == nil, errors.Is(err, errDamaged), errors.Is(err, bolterrors.ErrTimeout):
	case !errors.As(err, &errno):
		err = fmt.Errorf("%w: %w", errDamaged, err)
	case created:
		_ = os.Remove(path) // half a database, on a full disk
	}
	return db, err
}

// openVerified takes the lock that bbolt would take, so that the pages do not change while they are verified.
func openVerified(path string, flags int, mode os.FileMode, timeout time.Duration) (*os.File, error) {
	f, err := os.OpenFile(path, flags, mode)
	if err != nil {
		return nil, err
	}
	if err = lock(f, timeout); err == nil {
		err = verifyPages(f)
	}
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

func lock(f *os.File, timeout time.Duration) error {
	const interval = 50 * time.Millisecond
	for deadline := time.Now().Add(timeout); ; time.Sleep(interval) {
		if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != syscall.EWOULDBLOCK {
			return err
		}
		if time.Until(deadline) < interval {
			return bolterrors.ErrTimeout
		}
	}
}

// renameDamaged keeps a database and its journal under other names.
func renameDamaged(path string) error {
	// The journal goes first: once the name of the database is free, another process may create both.
	_ = os.Rename(journalPath(path), journalPath(path)+".damaged") // it may have none
	return os.Rename(path, path+".damaged")
}

// discard renames a damaged file, so that it can be examined.
func (d *Dir) discard(path string, cause error, consequence string) error {
	d.warn("%s: %v. It is renamed to %s.damaged, and %s", path, cause, filepath.Base(path), consequence)
	return errors.Join(renameDamaged(path), syncDir(d.path))
}

// seal appends the checksum of a key and its value.
func seal(key, value []byte) []byte {
	return binary.LittleEndian.AppendUint32(value, crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value))
}

// get returns the verified value of a key. It is valid during the transaction.
func get(tx *bolt.Tx, bucket, key []byte) ([]byte, error) {
	var sealed []byte
	if b := tx.Bucket(bucket); b != nil {
		sealed = b.Get(key)
	}
	end := len(sealed) - crc32.Size
	if end < 0 {
		return nil, fmt.Errorf("%w: key %x of %q is missing", errDamaged, key, bucket)
	}
	if crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, sealed[:end]) != binary.LittleEndian.Uint32(sealed[end:]) {
		return nil, fmt.Errorf("%w: key %x of %q has a wrong checksum", errDamaged, key, bucket)
	}
	return sealed[:end], nil
}

func put(tx *bolt.Tx, bucket, key, value []byte) error {
	b, err := tx.CreateBucketIfNotExists(bucket)
	if err != nil {
		return err
	}
	b.FillPercent = 1 // keys only ascend
	return b.Put(key, seal(key, value))
}

// getHead decodes the head of a database into v. It leaves v as it is if the database is empty.
func getHead(tx *bolt.Tx, v any) error {
	if first, _ := tx.Cursor().First(); first == nil {
		return nil
	}
	b, err := get(tx, bucketMeta, keyHead)
	if err != nil {
		return err
	}
	if len(b) == 0 || b[0] != version {
		return fmt.Errorf("the file has format version %x, and this executable reads version %d", b[:min(len(b), 1)], version)
	}
	return json.Unmarshal(b[1:], v)
}

func putHead(tx *bolt.Tx, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return put(tx, bucketMeta, keyHead, append([]byte{version}, b...))
}
