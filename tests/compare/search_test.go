//go:build system

package compare

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

var (
	seedCount = flag.Uint64("seeds", 0, "number of scenarios for TestCompare")
	firstSeed = flag.Uint64("first", 1, "first seed")
	seedList  = flag.String("seed", "", "comma-separated seeds, instead of -first and -seeds")
	maxRounds = flag.Int("rounds", defaultRounds, "how often in a row a difference must appear")
	jobs      = flag.Int("jobs", min(5*runtime.NumCPU(), 16), "scenarios that run at the same time")
	page      = flag.String("page", "", "Markdown file that receives the summary")
)

// selectSeeds returns the seeds of this search, and the make variables that select them.
func selectSeeds(t *testing.T) (seeds []uint64, variables string) {
	if *seedList == "" {
		for i := range *seedCount {
			seeds = append(seeds, *firstSeed+i)
		}
		return seeds, fmt.Sprintf("FIRST=%d SEEDS=%d", *firstSeed, *seedCount)
	}
	for field := range strings.SplitSeq(*seedList, ",") {
		seed, err := strconv.ParseUint(field, 10, 64)
		if err != nil {
			t.Fatalf("-seed: %v", err)
		}
		seeds = append(seeds, seed)
	}
	return seeds, "SEED=" + *seedList
}

func TestCompare(t *testing.T) {
	seeds, variables := selectSeeds(t)
	if len(seeds) == 0 {
		t.Skip("skip: takes a quarter of an hour; make compare runs it")
	}
	// Without -v a skip would look like a search that found nothing.
	t.Cleanup(func() {
		if t.Skipped() {
			t.Error("nothing was compared")
		}
	})
	if ok, why := netns.Supported(); !ok {
		t.Fatal(why)
	}
	netns.Need(t, netns.CDaemon().Path, netns.GoDaemon(t).Path)
	differences, err := parseAccepted(acceptedText)
	harness.Must(t, err)
	harness.Admit(t) // -jobs limits the load instead
	buildClient(t)
	logs := harness.LogDir(t)
	fmt.Printf("%d scenarios; logs are in %s\n", len(seeds), logs)

	results := make([]comparison, len(seeds))
	slots := make(chan struct{}, max(*jobs, 1))
	var all sync.WaitGroup
	for i, seed := range seeds {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				results[i] = compare(t, faults.DrawAny(seed), differences[seed], *maxRounds, filepath.Join(logs, fmt.Sprint(seed)))
				fmt.Printf("seed %d, %s: %v\n", seed, results[i].verdict(), results[i])
			})
		})
		time.Sleep(2 * time.Second) // daemons need the most CPU time when they start
	}
	all.Wait()

	text := summary(results)
	fmt.Printf("\n%s\n", text)
	for _, c := range results {
		switch c.verdict() {
		case worse:
			t.Errorf("worse by %q: %v\nrepeat: make compare SEED=%d\nlogs: %s", c.unaccepted(), c, c.scenario.Seed, c.logs)
		case notMeasured:
			t.Errorf("not measured: %v\nfor the reason: make compare SEED=%d V=1", c, c.scenario.Seed)
		}
	}
	if err := os.WriteFile(filepath.Join(logs, "summary.md"), []byte(text), 0o644); err != nil {
		t.Error(err)
	}
	if *page != "" {
		publish(t, *page, text, fmt.Sprintf("make compare %s ROUNDS=%d", variables, *maxRounds))
	}
}
