package harness

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestCacheFillsOnceAndKeepsNoFailure(t *testing.T) {
	dir := t.TempDir() + "/entry"
	if Cache(dir, func(partial string) error { return errors.Join(os.Mkdir(partial+"/junk", 0o755), os.ErrInvalid) }) == nil {
		t.Fatal("the error was lost")
	}
	var fills atomic.Int32
	var users sync.WaitGroup
	for range 8 {
		users.Go(func() {
			err := Cache(dir, func(partial string) error { fills.Add(1); return os.Mkdir(partial+"/result", 0o755) })
			if err != nil || !exists(dir+"/result") || exists(dir+"/junk") {
				t.Errorf("wrong contents, error %v", err)
			}
		})
	}
	if users.Wait(); fills.Load() != 1 {
		t.Errorf("filled %d times", fills.Load())
	}
}

func TestOnlyOldUnusedBuildsAreRemoved(t *testing.T) {
	dir, old := t.TempDir()+"/build-", time.Now().Add(-2*keepBuilds)
	_, err := useBuild(dir + "used")
	Must(t, errors.Join(err, os.Mkdir(dir+"old", 0o755), os.Mkdir(dir+"recent", 0o755), os.Chtimes(dir+"used", old, old), os.Chtimes(dir+"old", old, old)))
	_, err = useBuild(dir + "new")
	if left, _ := filepath.Glob(dir + "*"); err != nil || !slices.Equal(left, []string{dir + "new", dir + "recent", dir + "used"}) {
		t.Errorf("got %v, %v", left, err)
	}
}

func TestShareWaitsForARelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, start := t.TempDir(), time.Now()
		for _, want := range []time.Duration{0, 0, time.Second} {
			release, err := takeShare(dir, 2)
			Must(t, err)
			if waited := time.Since(start).Round(time.Second); waited != want {
				t.Errorf("waited %v, want %v", waited, want)
			}
			time.AfterFunc(time.Second, release)
		}
		time.Sleep(time.Minute)
	})
}
