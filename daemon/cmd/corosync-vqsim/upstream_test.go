//go:build system

package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"

	"github.com/corosync-go/corosync/tests/seed"
)

// attempts is how often a script is run before a difference counts: on a busy machine the nodes of the C program can
// be interrupted in ways that the delays tried here do not explain, and timeouts come early or late.
const attempts = 3

func needReference(t *testing.T) {
	if _, err := os.Stat(referencePath); err != nil {
		t.Skipf("no C program to compare with: %v", err)
	}
	if _, err := os.Stat("/proc/self/task/" + strconv.Itoa(os.Getpid()) + "/children"); err != nil {
		t.Skipf("kernel without /proc/PID/task/PID/children: %v", err)
	}
}

// compareAll compares scripts, several at a time: both programs mostly sleep.
func compareAll(t *testing.T, scripts []script) {
	work := make(chan script)
	var wg sync.WaitGroup
	for range 8 {
		wg.Add(1)
		go func() {
			defer wg.Done()
			for sc := range work {
				var err error
				for range attempts {
					if err = compare(t.TempDir(), sc); err == nil || errors.Is(err, errCrashed) {
						break
					}
				}
				switch {
				case errors.Is(err, errCrashed):
					t.Logf("%s: the C program fails: %v", sc.name, err)
				case err != nil:
					t.Errorf("%s: %v", sc.name, err)
				}
			}
		}()
	}
	for _, sc := range scripts {
		work <- sc
	}
	close(work)
	wg.Wait()
}

// fewScripts is the number of random scripts of an ordinary test.
const fewScripts = 120

func TestRandomAgainstC(t *testing.T) {
	t.Parallel()
	needReference(t)
	first, count := seed.Range(t, rand.Uint64N(1e9), fewScripts)
	scripts := make([]script, count)
	for i := range scripts {
		scripts[i] = randomScript(rand.New(rand.NewPCG(first+uint64(i), 0)), fmt.Sprintf("repeat with SEED=%d", first+uint64(i)))
	}
	compareAll(t, scripts)
}

func TestCorpusAgainstC(t *testing.T) {
	t.Parallel()
	needReference(t)
	compareAll(t, corpus)
}
