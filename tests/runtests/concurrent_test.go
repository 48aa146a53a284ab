package main

import (
	"go/parser"
	"go/token"
	"slices"
	"testing"
)

func TestUsesGoroutines(t *testing.T) {
	for src, want := range map[string]bool{
		`func f() { go f() }`:                  true,
		`func f() { time.AfterFunc(1, f) }`:    true,
		`var c chan int`:                       true,
		`import "sync"`:                        true,
		`import "sync/atomic"`:                 true,
		`import "example.org/tests/onenode"`:   true,
		`func f() { loop.AfterFunc(1, f) }`:    false,
		`func f() { print("sync") } // go f()`: false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "p.go", "package p\n"+src, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := usesGoroutines(file); got != want {
			t.Errorf("%s: got %v, want %v", src, got, want)
		}
	}
}

func TestConcurrentPackages(t *testing.T) {
	const concurrent, pure = "github.com/corosync-go/corosync/daemon/logsys", "github.com/corosync-go/corosync/daemon/totem/seq"
	if got, err := concurrentPackages([]string{pure, concurrent}); err != nil || !slices.Equal(got, []string{concurrent}) {
		t.Errorf("got %v, %v; want %s", got, err, concurrent)
	}
	if got, err := concurrentPackages([]string{pure}); err == nil {
		t.Errorf("got %v, want an error for an empty selection", got)
	}
}
