// Command successor is a program that a daemon is to be replaced by, and that fails. The end of its name says at which step.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

func main() {
	name, _ := os.Executable()
	_, step, _ := strings.Cut(filepath.Base(name), "-")
	at := func(s string) bool { return step == s }
	if at("exits") {
		os.Exit(3)
	}
	if at("hangs") {
		time.Sleep(time.Hour)
	}
	const line = 3
	send := func(msg string) { _ = unix.Sendmsg(line, []byte(msg), nil, nil, 0) }
	receive := func() byte {
		b := make([]byte, 4096)
		n, _ := unix.Read(line, b)
		if n <= 0 {
			os.Exit(4)
		}
		return b[0]
	}
	if at("counts page faults") {
		send(fmt.Sprintf("E%d page faults", countPageFaults(line)))
		time.Sleep(time.Hour)
	}
	receive() // the settings
	switch {
	case at("refuses"):
		send("Ethe settings are not to its taste")
		time.Sleep(time.Hour)
	case at("talks nonsense"):
		send("?")
		time.Sleep(time.Hour)
	}
	send("R")
	if at("consumes wake-ups") {
		consumeWakeUps(line)
		send("Eit has consumed wake-ups")
		time.Sleep(time.Hour)
	}
	receive() // the node
	switch {
	case at("dies with the node"):
		_ = unix.Kill(os.Getpid(), unix.SIGKILL)
	case at("hangs with the node"):
		time.Sleep(time.Hour)
	case at("cannot restore"):
		send("Erestoring totem/srp/machine: it has no such thing")
		time.Sleep(time.Hour)
	}
}
