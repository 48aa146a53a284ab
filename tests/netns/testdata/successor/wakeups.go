package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/ring"
)

// consumeWakeUps receives the node and takes the posts of its coroipc clients for a moment, as earlier releases do
// between restoring a client and refusing the upgrade.
func consumeWakeUps(line int) {
	const workOffset = 16 // of the semaphore in the control buffer
	var sems []ring.Sem
	for _, fd := range receiveDescriptors(line) {
		if name, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", fd)); !strings.Contains(name, "control_buffer-") {
			continue
		}
		mem, err := unix.Mmap(fd, 0, os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		check(err)
		sem, _ := ring.SemAt(mem, workOffset)
		sems = append(sems, sem)
	}
	if len(sems) == 0 {
		panic("no coroipc client")
	}
	for start := time.Now(); time.Since(start) < 50*time.Millisecond; {
		for _, sem := range sems {
			sem.TakeAll()
		}
	}
}

func receiveDescriptors(line int) (all []int) {
	text, _ := receiveMessage(line)
	count, err := strconv.Atoi(text)
	check(err)
	for len(all) < count {
		_, fds := receiveMessage(line)
		all = append(all, fds...)
	}
	return all
}

func receiveMessage(line int) (text string, fds []int) {
	msg, rights := receiveRaw(line)
	list, err := unix.ParseSocketControlMessage(rights)
	check(err)
	fds, err = unix.ParseUnixRights(&list[0])
	check(err)
	return string(msg[1:]), fds
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
