package main

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// countPageFaults relays a live upgrade to a second copy of the running daemon, and ends that copy before it can
// run. It returns the copy's page faults between asking for the node and having restored it, when the node is paused.
func countPageFaults(line int) int {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	check(err)
	path, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", os.Getppid()))
	check(err)
	theirs := os.NewFile(uintptr(pair[1]), "line")
	daemon := &exec.Cmd{Path: path, Args: os.Args, Stderr: os.Stderr, ExtraFiles: []*os.File{theirs}}
	check(daemon.Start())
	check(theirs.Close())
	defer func() {
		check(daemon.Process.Kill())
		_ = daemon.Wait() // reports the signal
	}()
	go func() {
		for {
			msg, rights := receiveRaw(line)
			check(unix.Sendmsg(pair[0], msg, rights, nil, 0))
		}
	}()
	expect := func(kind byte) int {
		if msg, _ := receiveRaw(pair[0]); len(msg) == 0 || msg[0] != kind {
			panic(fmt.Sprintf("the daemon sent %q, want %q", msg, kind))
		}
		return minorFaults(daemon.Process.Pid)
	}
	ready := expect('R')
	check(unix.Sendmsg(line, []byte("Rservices"), nil, nil, 0))
	return expect('T') - ready
}

func receiveRaw(line int) (msg, rights []byte) {
	msg, rights = make([]byte, 4096), make([]byte, 4096)
	n, rightsLen, _, _, err := unix.Recvmsg(line, msg, rights, 0)
	check(err)
	return msg[:n], rights[:rightsLen]
}

func minorFaults(pid int) int {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	check(err)
	_, fields, _ := strings.Cut(string(stat), ") ")
	faults, err := strconv.Atoi(strings.Fields(fields)[7])
	check(err)
	return faults
}
