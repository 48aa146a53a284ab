package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/corosync-go/corosync/tests/internal/register"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "vmload:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 3 && args[0] == "write":
		return write(args[1], args[2])
	case len(args) == 2 && args[0] == "soak":
		return soak(args[1])
	case len(args) == 3 && args[0] == "hold":
		return hold(args[1], args[2])
	case len(args) == 2 && args[0] == "trylock":
		return tryLock(args[1])
	case len(args) == 2 && args[0] == "registers":
		port, err := os.OpenFile(args[1], os.O_RDWR, 0)
		if err != nil {
			return err
		}
		return register.Serve(port, port)
	}
	return errors.New("usage: vmload write DIR PREFIX | soak PREFIX | hold FILE MARKER | trylock FILE | registers PORT")
}

// repeat calls round until PREFIX.stop exists. The pause limits the load on emulated guests.
func repeat(prefix string, pause time.Duration, round func() error) error {
	for {
		if _, err := os.Stat(prefix + ".stop"); err == nil {
			return os.WriteFile(prefix+".stopped", nil, 0o644)
		}
		if err := round(); err != nil {
			return err
		}
		time.Sleep(pause)
	}
}

func openAppend(path string, flags int) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND|flags, 0o644)
}
