package main

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const recordSize = 16

func write(dir, prefix string) error {
	node, err := os.Hostname()
	if err != nil {
		return err
	}
	records, err := openAppend(dir+"/records", os.O_SYNC)
	if err != nil {
		return err
	}
	acked, err := openAppend(prefix+".acked", 0)
	if err != nil {
		return err
	}
	round := 0
	return repeat(prefix, 500*time.Millisecond, func() error {
		record, err := appendRecord(records, node)
		if err != nil {
			return err
		}
		if _, err := acked.Write(record); err != nil {
			return err
		}
		// Exercise block allocation and the shared directory too.
		round++
		return os.WriteFile(fmt.Sprintf("%s/file.%s.%d", dir, node, round%20), bytes.Repeat(record, 1250), 0o644)
	})
}

// appendRecord derives the record's number from the file size, so two nodes that hold the lock at the
// same time write the same number.
func appendRecord(f *os.File, node string) ([]byte, error) {
	if err := lock(f, unix.F_SETLKW, unix.F_WRLCK); err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	time.Sleep(50 * time.Millisecond) // widens the race that the lock prevents
	record := fmt.Appendf(nil, "%9d %5.5s\n", info.Size()/recordSize+1, node)
	if _, err := f.Write(record); err != nil {
		return nil, err
	}
	return record, lock(f, unix.F_SETLK, unix.F_UNLCK)
}

func hold(path, marker string) error {
	f, err := openAppend(path, 0)
	if err != nil {
		return err
	}
	if err := lock(f, unix.F_SETLKW, unix.F_WRLCK); err != nil {
		return err
	}
	if err := os.WriteFile(marker, nil, 0o644); err != nil {
		return err
	}
	time.Sleep(math.MaxInt64)
	return f.Close()
}

func tryLock(path string) error {
	f, err := openAppend(path, 0)
	if err != nil {
		return err
	}
	switch err := lock(f, unix.F_SETLK, unix.F_WRLCK); {
	case errors.Is(err, unix.EAGAIN):
		fmt.Println("busy")
		return nil
	case err != nil:
		return err
	}
	fmt.Println("free")
	return lock(f, unix.F_SETLK, unix.F_UNLCK) // unlike close, this waits for the cluster
}

// lock applies a POSIX lock operation to the whole file. dlm_controld orders these operations with CPG.
func lock(f *os.File, command int, kind int16) error {
	for {
		err := unix.FcntlFlock(f.Fd(), command, &unix.Flock_t{Type: kind})
		if !errors.Is(err, unix.EINTR) {
			return os.NewSyscallError("fcntl", err)
		}
	}
}
