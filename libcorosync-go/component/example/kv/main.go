// Command kv is a key-value store that all nodes of a cluster hold, and its client. Copy it to begin a
// service of your own.
//
//	kv                  the service. The daemon starts it; by hand it works too
//	kv set KEY VALUE    stores a value and prints the one before
//	kv get KEY
//	kv list
//	kv watch            prints all changes
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/corosync-go/corosync/libcorosync-go/component"
)

// name is what clients ask for.
const name = "kv"

// version is shown by corosync-cfgtool --components.
var version = "1"

func main() {
	if err := run(component.Signals(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "kv:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		s := &store{values: map[string]string{}, watchers: map[string]component.Client{}}
		s.server = component.Server{Name: name, Version: version, Service: s}
		return s.server.Run(ctx)
	}
	if !utf8.ValidString(strings.Join(args, " ")) { // JSON would replace the bytes, and merge different keys
		return errors.New("keys and values must be UTF-8")
	}
	conn, err := component.Dial(ctx, name, component.Options{Event: func(event []byte) { fmt.Printf("%s\n", event) }})
	if err != nil {
		return err
	}
	defer conn.Close()
	request, err := json.Marshal(args)
	if err != nil {
		return err
	}
	var answer []byte
	switch {
	case args[0] == "set" && len(args) == 3:
		answer, err = conn.Change(ctx, request)
	case args[0] == "get" && len(args) == 2, args[0] == "list" && len(args) == 1:
		answer, err = conn.Ask(ctx, request)
	case args[0] == "watch" && len(args) == 1:
		if _, err := conn.Change(ctx, request); err != nil {
			return err
		}
		return conn.Wait(ctx)
	default:
		return fmt.Errorf("usage: kv [set KEY VALUE | get KEY | list | watch]")
	}
	if err == nil {
		fmt.Printf("%s\n", answer)
	}
	return err
}
