package braceconf

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// The limits of a file, in bytes and in lines.
const (
	MaxSize  = 16 << 20
	MaxLines = 1 << 17
)

// ErrTooLarge is the cause of an error for a file above [MaxSize].
var ErrTooLarge = fmt.Errorf("file too large; the limit is %d MiB", MaxSize>>20)

// ReadFile opens a file and calls [Read].
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return Read(f)
}

// Read returns the content of a file. It reads nothing of a regular file above [MaxSize], and at most one byte too many
// of a pipe or a device.
func Read(f *os.File) ([]byte, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() <= MaxSize {
		text := bytes.NewBuffer(make([]byte, 0, info.Size()+bytes.MinRead))
		if n, err := text.ReadFrom(io.LimitReader(f, MaxSize+1)); n <= MaxSize {
			return text.Bytes(), err
		}
	}
	return nil, &fs.PathError{Op: "read", Path: f.Name(), Err: ErrTooLarge}
}
