package keeper

import (
	"fmt"
	"os/exec"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

// The listing of /proc has 100 before 99, and IDs wrap around, so a child can be found before its parent.
func TestParentsFirst(t *testing.T) {
	const script = `echo $$; if [ $1 = 0 ]; then read line; else sh -c "$0" "$0" $(($1 - 1)); fi; exit 0`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script, script, "3")
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = input.Close()
		_ = cmd.Wait()
	}()
	chain := make([]process, 4)
	for i := range chain {
		p := &chain[i]
		if _, err := fmt.Fscanln(output, &p.pid); err != nil {
			t.Fatal(err)
		}
		if p.pidfd, err = unix.PidfdOpen(p.pid, 0); err != nil {
			t.Skip("no pidfd:", err)
		}
		t.Cleanup(p.close)
	}
	for _, order := range [][]int{{3, 2, 1, 0}, {2, 3, 0, 1}, {0, 1, 2, 3}} {
		var found []process
		for _, i := range order {
			found = append(found, chain[i])
		}
		if got := parentsFirst(found); !slices.Equal(got, chain) {
			t.Errorf("found in the order %v: got %v, want %v", order, got, chain)
		}
	}
}
