package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
	"github.com/corosync-go/corosync/tests/internal/register"
)

func run(ctx context.Context, args []string) error {
	switch {
	case len(args) == 2 && args[0] == "lock":
		return lock(ctx, args[1])
	case len(args) == 2 && args[0] == "block":
		return block(ctx, args[1])
	case len(args) == 3 && args[0] == "write", len(args) == 2 && args[0] == "read":
		return checkpoint(ctx, args[1], args[2:])
	case len(args) == 2 && args[0] == "count":
		return count(ctx, args[1])
	case len(args) == 1 && args[0] == "watch":
		return watch(ctx)
	case len(args) == 1 && args[0] == "use":
		return use(ctx)
	case len(args) == 3 && args[0] == "send", len(args) == 2 && args[0] == "drain":
		return useQueue(ctx, args[0], args[1], args[2:])
	case len(args) == 2 && args[0] == "status":
		status, err := register.ServiceStatus(ctx, args[1])
		fmt.Print(status)
		return err
	case len(args) == 1 && args[0] == "agent":
		return register.Serve(os.Stdin, os.Stdout)
	}
	return fmt.Errorf("usage: safclient lock NAME | block NAME | write NAME TEXT | read NAME | count NAME | use | watch | " +
		"send QUEUE TEXT | drain QUEUE | status SERVICE | agent")
}

func lock(ctx context.Context, name string) error {
	client := lck.New()
	defer client.Close()
	l, err := client.Lock(ctx, name, lck.Exclusive)
	if err != nil {
		return err
	}
	fmt.Println("locked")
	for {
		select {
		case <-l.Wanted():
			fmt.Println("wanted")
		case <-l.Lost():
			return errors.New("the lock is lost")
		}
	}
}

// open opens a checkpoint whose only section has no name.
func open(ctx context.Context, name string) (*ckpt.Checkpoint, *ckpt.Client, error) {
	client, err := ckpt.Dial(ctx)
	if err != nil {
		return nil, nil, err
	}
	c, err := client.Create(ctx, name, ckpt.Attributes{Retention: ckpt.Forever, Sections: 1})
	if err != nil {
		client.Close()
	}
	return c, client, err
}

func checkpoint(ctx context.Context, name string, text []string) error {
	c, client, err := open(ctx, name)
	if err != nil {
		return err
	}
	defer client.Close()
	if len(text) > 0 {
		return c.Write(ctx, "", []byte(text[0]))
	}
	is, err := c.Read(ctx, "")
	if err == nil {
		fmt.Printf("%s\n", is)
	}
	return err
}

// count goes on with the number in a checkpoint, whatever happens to the cluster.
func count(ctx context.Context, name string) error {
	c, client, err := open(ctx, name)
	if err != nil {
		return err
	}
	defer client.Close()
	for {
		text, err := c.Read(ctx, "")
		if err == nil {
			n, _ := strconv.Atoi(string(text))
			err = c.Write(ctx, "", []byte(strconv.Itoa(n+1)))
		}
		if err != nil && !errors.Is(err, cserr.TryAgain) && !errors.Is(err, cserr.Timeout) {
			return err
		}
		time.Sleep(10 * time.Millisecond) // somebody else wants to work too
	}
}

func watch(ctx context.Context) error {
	client, err := clm.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	err = client.Track(ctx, func(v clm.View) {
		var line strings.Builder
		all := append(slices.Clone(v.Members), v.Left...)
		slices.SortFunc(all, func(a, b clm.Node) int { return cmp.Compare(a.ID, b.ID) })
		for _, n := range all {
			sign := "="
			if slices.Contains(v.Joined, n) {
				sign = "+"
			} else if slices.Contains(v.Left, n) {
				sign = "-"
			}
			fmt.Fprintf(&line, " %d%s", n.ID, sign)
		}
		fmt.Printf("view%s\n", line.String())
	})
	if err != nil {
		return err
	}
	return client.Run(ctx)
}

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "safclient:", err)
		os.Exit(1)
	}
}
