package store

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"runtime/debug"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
)

// version is that of both databases.
const version = 1

var (
	errDamaged = errors.New("the file is damaged")
	errLocked  = errors.New("another process has locked the file")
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

// openFile reports a fault of the medium or the file system as damage.
func openFile(path string, flags int) (*os.File, error) {
	f, err := os.OpenFile(path, flags, 0o600)
	if errors.Is(err, syscall.EIO) || errors.Is(err, syscall.EBADMSG) || errors.Is(err, syscall.EUCLEAN) {
		err = fmt.Errorf("%w: %w", errDamaged, err)
	}
	return f, err
}

// openLocked takes the lock that bbolt would take, and waits at most for timeout while another process has it.
func openLocked(path string, flags int, timeout time.Duration) (*os.File, error) {
	const interval = 50 * time.Millisecond
	for deadline := time.Now().Add(timeout); ; time.Sleep(interval) {
		f, err := openFile(path, os.O_RDWR|flags)
		if err != nil {
			return nil, err
		}
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil && hasName(f, path) { // the previous owner may have replaced it
			return f, nil
		}
		_ = f.Close()
		if err != nil && !errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, err
		}
		if time.Until(deadline) < interval {
			return nil, errLocked
		}
	}
}

func hasName(f *os.File, path string) bool {
	opened, _ := f.Stat()
	named, _ := os.Stat(path)
	return os.SameFile(opened, named) // false after an error
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// openDatabase gives a locked file to bbolt, which closes it. The file must be empty, or have passed a scan.
func openDatabase(f *os.File) (db *bolt.DB, err error) {
	open := func(string, int, os.FileMode) (*os.File, error) { return f, nil }
	err = guard(func() error {
		db, err = bolt.Open(f.Name(), 0o600, &bolt.Options{FreelistType: bolt.FreelistMapType, OpenFile: open})
		return err
	})
	if errors.Is(err, syscall.EACCES) { // the file is open, so this is mmap
		err = fmt.Errorf("%w; a policy such as SELinux must allow the permission file map; see SELinux in corosync(8)", err)
	}
	return db, err
}

// withDatabase is openDatabase for one call of use.
func withDatabase(f *os.File, use func(*bolt.DB) error) error {
	db, err := openDatabase(f)
	if err != nil {
		return err
	}
	return guard(func() error { return errors.Join(use(db), db.Close()) })
}

func checksum(key, value []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value)
}

// get returns the verified value of a key. It is valid until the next call.
func (c *contents) get(bucket, key []byte) ([]byte, error) {
	at := c.find(bucket, key)
	if at.size < crc32.Size {
		return nil, fmt.Errorf("%w: key %x of %q is missing", errDamaged, key, bucket)
	}
	if uint64(len(c.buffer)) < at.size {
		c.buffer = make([]byte, at.size)
	}
	if _, err := c.file.ReadAt(c.buffer[:at.size], int64(at.offset)); err != nil {
		return nil, fmt.Errorf("%w: %s", errDamaged, err.Error()) // a wrapped io.EOF would end an image
	}
	value := c.buffer[:at.size-crc32.Size]
	if checksum(key, value) != binary.LittleEndian.Uint32(c.buffer[len(value):]) {
		return nil, fmt.Errorf("%w: key %x of %q has a wrong checksum", errDamaged, key, bucket)
	}
	return value, nil
}

func put(tx *bolt.Tx, bucket, key, value []byte) error {
	b, err := tx.CreateBucketIfNotExists(bucket)
	if err != nil {
		return err
	}
	b.FillPercent = 1 // keys only ascend
	return b.Put(key, binary.LittleEndian.AppendUint32(value, checksum(key, value)))
}

// getHead decodes the head of a database into v. It leaves v as it is if the database is empty.
func (c *contents) getHead(v any) error {
	if len(c.buckets) == 0 {
		return c.damage
	}
	b, err := c.get(bucketMeta, keyHead)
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

func writeHead(db *bolt.DB, v any) error {
	return db.Update(func(tx *bolt.Tx) error { return putHead(tx, v) })
}
