package openais

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/keeper"
	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
)

// launcher starts programs. The kernel ends them when the thread that has started them ends. So all start in one that never does.
type launcher chan func()

func newLauncher() launcher {
	l := make(launcher)
	go func() {
		runtime.LockOSThread()
		for f := range l {
			f()
		}
	}()
	return l
}

func command(c *amf.Component, words []string) *exec.Cmd {
	return atNormalPriority(&exec.Cmd{
		Path: words[0], Args: words, Dir: "/", Stdout: os.Stdout, Stderr: os.Stderr,
		Env: append([]string{"PATH=" + os.Getenv("PATH"), "SA_AMF_COMPONENT_NAME=" + c.Name}, c.Env...),
		// What a command starts is in its group.
		SysProcAttr: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL},
	})
}

// clean ends what is left of a component: its command does, and then its keeper, which may be nil, kills all processes.
func (l launcher) clean(c *amf.Component, k *keeper.Keeper) (err error) {
	if len(c.Clean) > 0 {
		err = l.run(c, c.CleanTime)
	}
	if k != nil {
		k.Kill()
		k.Wait()
	}
	return err
}

// await waits for the end of any process.
func await(pidfd int) {
	p := []unix.PollFd{{Fd: int32(pidfd), Events: unix.POLLIN}}
	for {
		if _, err := unix.Poll(p, -1); !errors.Is(err, unix.EINTR) {
			return
		}
	}
}

// run runs the command that cleans.
func (l launcher) run(c *amf.Component, most time.Duration) error {
	cmd := command(c, c.Clean)
	started := make(chan error)
	l <- func() { started <- cmd.Start() }
	if err := <-started; err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), most)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = unix.Kill(-cmd.Process.Pid, unix.SIGKILL) })
	defer stop()
	return cmd.Wait()
}
