package keygen

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
)

// backupInfix stands between the name of a key file and the number of a backup.
const backupInfix = ".old."

// keepAndWrite writes the key after it has stored a copy of the one that it replaces. The file is overwritten in
// place, as by upstream, so that its owner, label, links and bind mounts stay.
func keepAndWrite(env *tool.Env, file string, key []byte) int {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return write(env, file, key)
	}
	if unix.Access(file, unix.W_OK) != nil {
		return write(env, file, key) // which reports it
	}
	backup, err := keep(file)
	if err != nil {
		env.Errorf("%s: Could not keep a copy of %s, so it is unchanged: %s\n", path.Base(env.Program), file, tool.Strerror(err))
		return failCreate
	}
	code := write(env, file, key)
	if code != tool.Success || isTerminal(env.Stderr) { // scripts get upstream's output
		_ = env.Stdout.Flush()
		env.Errorf("The previous key is kept in %s.\n", backup)
	}
	return code
}

func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	_, err := unix.IoctlGetTermios(int(f.Fd()), unix.TCGETS)
	return err == nil
}

// keep copies a file durably to its next backup name. It never replaces a backup, because any may hold the key in use.
func keep(file string) (backup string, err error) {
	old, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	for number := lastBackup(file) + 1; ; number++ {
		backup = fmt.Sprint(file, backupInfix, number)
		if err = createSynced(backup, old); !errors.Is(err, fs.ErrExist) {
			return backup, err
		}
	}
}

func lastBackup(file string) (last uint64) {
	entries, _ := os.ReadDir(filepath.Dir(file)) // without them, keep takes the first free number
	for _, entry := range entries {
		suffix, ok := strings.CutPrefix(entry.Name(), filepath.Base(file)+backupInfix)
		if number, err := strconv.ParseUint(suffix, 10, 32); ok && err == nil {
			last = max(last, number)
		}
	}
	return last
}

// createSynced leaves either a complete new file or none.
func createSynced(file string, data []byte) error {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o400)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		_ = os.Remove(file)
		return err
	}
	if dir, err := os.Open(filepath.Dir(file)); err == nil {
		_ = dir.Sync() // not every file system supports it
		_ = dir.Close()
	}
	return nil
}

// overwrite replaces the content of f. It truncates last, so that a full disk cannot take the blocks of the old key.
func overwrite(f *os.File, key []byte) error {
	if _, err := f.Write(key); err != nil {
		return err
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return err
	}
	return errors.Join(f.Truncate(int64(len(key))), f.Sync())
}
