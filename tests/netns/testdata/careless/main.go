// Careless is a service that changes its own state continuously. Its name selects a mistake.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
)

type counter struct {
	server component.Server
	count  int
}

func (c *counter) Change(component.Client, []byte) []byte {
	if c.count++; c.server.Name == "diverging" && c.server.Cluster().Self == 3 {
		c.count++
	}
	return nil
}

func (c *counter) Save() ([]byte, error) {
	saved := fmt.Append(nil, c.count)
	if c.server.Name == "unordered" {
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true, 8: true} {
			saved = fmt.Append(saved, " ", key)
		}
	}
	return saved, nil
}

func (c *counter) Load(saved []byte) error {
	_, err := fmt.Fscan(strings.NewReader(string(saved)), &c.count)
	return err
}

func (c *counter) Ask([]byte) []byte     { return nil }
func (c *counter) Gone(component.Client) {}

func write(ctx context.Context, name string) {
	conn, err := component.Dial(ctx, name, component.Options{})
	if err != nil {
		return
	}
	for ; err == nil; time.Sleep(50 * time.Millisecond) {
		_, err = conn.Change(ctx, []byte("add"))
	}
	_ = conn.Close()
}

func main() {
	ctx, c := component.Signals(), new(counter)
	c.server = component.Server{Name: os.Getenv("COROSYNC_COMPONENT"), Service: c}
	if c.server.Name == "crashing" {
		panic("last words")
	}
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			write(ctx, c.server.Name)
		}
	}()
	if err := c.server.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
