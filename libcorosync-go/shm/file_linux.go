package shm

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// CreateTemp makes and maps a file of exactly size zeroed bytes, for its owner alone. All its memory is reserved. Its name
// begins with prefix. It is in the first of dirs that takes it. Clients of the 1.x protocol need it.
//
// The error is that of the first directory. ENOSPC: no room. EFBIG: the process may not make files of that size. The kernel
// would send it a signal for trying.
func CreateTemp(dirs []string, prefix string, size int) (path string, mem []byte, err error) {
	var most unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_FSIZE, &most) == nil && uint64(size) > most.Cur {
		return "", nil, os.NewSyscallError("fallocate", unix.EFBIG)
	}
	for _, dir := range dirs {
		path, mem, errDir := createTemp(dir, prefix, size)
		if errDir == nil {
			return path, mem, nil
		}
		if err == nil {
			err = errDir
		}
	}
	return "", nil, err
}

func createTemp(dir, prefix string, size int) (string, []byte, error) {
	for range 100 {
		path := dir + "/" + prefix + suffix()
		fd, err := unix.Open(path, unix.O_RDWR|unix.O_CREAT|unix.O_EXCL|unix.O_NOFOLLOW|unix.O_CLOEXEC, fileMode)
		if err == unix.EEXIST {
			continue
		}
		if err != nil {
			return "", nil, os.NewSyscallError("open "+path, err)
		}
		mem, err := func() ([]byte, error) {
			defer unix.Close(fd)
			if err := reserve(fd, size); err != nil {
				return nil, err
			}
			return mapFd(fd, size)
		}()
		if err != nil {
			unix.Unlink(path)
			return "", nil, fmt.Errorf("%s: %w", path, err)
		}
		return path, mem, nil
	}
	return "", nil, os.NewSyscallError("open "+dir+"/"+prefix, unix.EEXIST)
}

// Take opens a file that a client has made for the caller, removes its name, and maps size bytes of it. The file gets that
// size if it has another.
//
// The caller may do more than the client, so it does not trust the path. The name must have the prefix and be directly in one
// of dirs. It must be the only name of a regular file that belongs to one of owners. Otherwise the error is EINVAL.
func Take(path string, dirs []string, prefix string, size int, owners ...uint32) ([]byte, error) {
	fd, err := TakeFile(path, dirs, prefix, size, owners...)
	if err != nil {
		return nil, err
	}
	return MapFile(fd, size)
}

// TakeFile is [Take] for a caller that keeps the descriptor, to pass it to another process later. [Map] maps it.
func TakeFile(path string, dirs []string, prefix string, size int, owners ...uint32) (int, error) {
	dir, base := filepath.Split(path)
	if !slices.Contains(dirs, strings.TrimSuffix(dir, "/")) || !strings.HasPrefix(base, prefix) {
		return -1, os.NewSyscallError("open", unix.EINVAL)
	}
	fd, err := unix.Open(path, unix.O_RDWR|unix.O_NOFOLLOW|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return -1, os.NewSyscallError("open", err)
	}
	if err := claim(fd, path, size, owners); err != nil {
		unix.Close(fd)
		return -1, err
	}
	return fd, nil
}

// claim checks the file that was opened at path, unlinks it and sets its size.
func claim(fd int, path string, size int, owners []uint32) error {
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		return os.NewSyscallError("fstat", err)
	}
	if st.Mode&unix.S_IFMT != unix.S_IFREG || !slices.Contains(owners, st.Uid) || st.Nlink != 1 {
		return os.NewSyscallError("open", unix.EINVAL)
	}
	if err := unix.Unlink(path); err != nil {
		return os.NewSyscallError("unlink", err)
	}
	if st.Size != int64(size) {
		return os.NewSyscallError("ftruncate", unix.Ftruncate(fd, int64(size)))
	}
	return nil
}

// Map maps size bytes of a file, which stays open.
func Map(fd, size int) ([]byte, error) { return mapFd(fd, size) }

// RemoveStaleFiles removes files from dirs that have one of the prefixes and six more characters, if they are older than a
// minute. Such files are unlinked within milliseconds, so their makers are gone. It returns how many it removed.
func RemoveStaleFiles(dirs []string, prefixes ...string) int {
	for i, p := range prefixes {
		prefixes[i] = regexp.QuoteMeta(p)
	}
	name := regexp.MustCompile(`^(?:` + strings.Join(prefixes, "|") + `)[A-Za-z0-9]{6}$`)
	n := 0
	for _, dir := range dirs {
		entries, err := os.ReadDir(dir)
		if err != nil {
			continue
		}
		for _, e := range entries {
			if !name.MatchString(e.Name()) || !e.Type().IsRegular() {
				continue
			}
			if info, err := e.Info(); err == nil && time.Since(info.ModTime()) >= staleAge && unix.Unlink(dir+"/"+e.Name()) == nil {
				n++
			}
		}
	}
	return n
}
