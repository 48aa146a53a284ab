package cfgtool

import (
	"context"
	"errors"
	"math"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/getopt"
)

const usage = `corosync-cfgtool [[-i <interface ip>] [-b] -s] [-R] [-L] [-k nodeid] [-a nodeid] [-h] [-H]

A tool for displaying and configuring active parameters within corosync.
options:
	-i	Finds only information about the specified interface IP address or link id when used with -s..
	-s	Displays the status of the current links on this node.
	-n	Displays the status of the connected nodes and their links.
	-b	Displays the brief status of the current links on this node when used with -s.
	-R	Tell all instances of corosync in this cluster to reload corosync.conf.
	-L	Tell corosync to reopen all logging files.
	-k	Kill a node identified by node id.
	-a	Display the IP address(es) of a node
	-h	Print basic usage.
	-H	Shutdown corosync cleanly on this node.
		--force will shut down corosync regardless of daemon vetos
`

const badNode = "The nodeid was not valid, try a positive number\n"

// killReason is what the killed daemon logs.
const killReason = "Killed by corosync-cfgtool"

// shutdownTries is how often a shutdown is asked for that the daemon cannot
// take at the moment.
const shutdownTries = 30

var long = []getopt.Long{
	{Name: "if", Arg: true, Short: 'i'},
	{Name: "status", Short: 's'},
	{Name: "nodes", Short: 'n'},
	{Name: "brief", Short: 'b'},
	{Name: "reload", Short: 'R'},
	{Name: "reopen", Short: 'L'},
	{Name: "kill", Arg: true, Short: 'k'},
	{Name: "address", Arg: true, Short: 'a'},
	{Name: "shutdown", Short: 'H'},
	{Name: "force"},
}

// added are the options that the C tool does not have.
var added = append([]getopt.Long{
	{Name: "replace", Short: 'P'},
	{Name: "refresh", Short: 'F'},
	{Name: "components", Short: 'C'},
	{Name: "load", Short: 'O'},
	{Name: "unload", Short: 'U'},
	{Name: "force-primary", Short: 'Y'},
	tool.HelpOption,
}, tool.OutputOptions...)

// run is one call of the tool.
type run struct {
	*tool.Env
	tool.Services

	brief bool
	force bool
	node  uint32
	ask   func(ctx context.Context, service string) map[string]string
	// override forces a waiting service to continue.
	override func(ctx context.Context, service string) error
	// operands are what is not an option: a program, or a service and perhaps its program.
	operands []string
	// printed are the local messages about a reload, which the report of the members does not repeat.
	printed []string
}

// Run executes the tool and returns its exit code.
func Run(ctx context.Context, env *tool.Env, services tool.Services) int {
	return (&run{Env: env, Services: services, ask: askStatus, override: forceService}).main(ctx)
}

func (r *run) main(ctx context.Context) int {
	action := func(context.Context) int {
		r.Sayf("%s", usage)
		return tool.Success
	}
	options := r.Options("i:snbrRLk:a:hH", long)
	options.Added = added
	for {
		opt, ok := options.Next()
		if !ok {
			r.operands = options.Operands()
			return action(ctx)
		}
		switch opt {
		case 0:
			r.force = true
		case 's':
			action = r.linkStatus
		case 'n':
			action = r.nodeStatus
		case 'b':
			r.brief = true
		case 'R':
			action = r.reload
		case 'L':
			action = r.reopen
		case 'H':
			action = r.shutdown
		case 'P':
			action = r.replace
		case 'F':
			action = r.refresh
		case 'C':
			action = r.components
		case 'O':
			action = r.component("load")
		case 'U':
			action = r.component("unload")
		case 'Y':
			action = r.forcePrimary
		case 'k', 'a':
			id, ok := tool.ParseInt(options.Arg, 1, math.MaxUint32)
			if !ok {
				r.Errorf(badNode)
				return tool.Failure
			}
			r.node = uint32(id)
			action = r.kill
			if opt == 'a' {
				action = r.addresses
			}
		case tool.Help:
			r.Sayf("%s", help)
			return tool.Success
		case tool.Output:
			if !r.SetOutput(options.Arg) {
				return tool.Failure
			}
		case getopt.Unknown:
			return tool.Failure
		}
	}
}

// connect returns nil after a message with the number of the error.
func (r *run) connect(ctx context.Context) *cfg.Client {
	c, err := r.Cfg(ctx)
	if err != nil {
		r.Errorf("Could not initialize corosync configuration API error %d\n", tool.Code(err))
		return nil
	}
	return c
}

// connectNamed is connect with the name of the error.
func (r *run) connectNamed(ctx context.Context) *cfg.Client {
	c, err := r.Cfg(ctx)
	if err != nil {
		r.Errorf("Could not initialize corosync configuration API error %s\n", tool.Text(err))
		return nil
	}
	return c
}

func (r *run) reload(ctx context.Context) int {
	r.Sayf("Reloading corosync.conf...\n")
	r.Stdout.Flush()
	c := r.connectNamed(ctx)
	if c == nil {
		return tool.Failure
	}
	defer c.Close()
	peers := watchReloads(ctx)
	defer peers.close()
	if conflicts := peers.preflight(ctx); len(conflicts) > 0 {
		r.Sayf("%s\n", strings.Join(conflicts, "\n"))
		r.Errorf("No node has reloaded, because the new encryption settings would split the cluster. Correct the files and reload again.\n")
		return tool.Failure
	}
	if err := c.Reload(ctx); err != nil {
		r.Errorf("Could not reload configuration. Error %s\n", tool.Text(err))
		if cserr.From(err) == cserr.InvalidParam {
			r.reloadErrors(ctx)
			r.reportOthers(ctx, peers)
		}
		return tool.Code(err)
	}
	defer r.warn(ctx, peers)
	if failures := peers.failures(ctx); len(failures) > 0 {
		r.Sayf("%s\n", strings.Join(failures, "\n"))
		r.Errorf("Not all nodes have reloaded their configuration. Correct their files and reload again.\n")
		return tool.Failure
	}
	r.Sayf("Done\n")
	return r.reloadErrors(ctx)
}

// reloadErrors tells what a running daemon of 3.1.9 or later could not apply of a new configuration.
func (r *run) reloadErrors(ctx context.Context) int {
	keys, err := r.Cmap(ctx, cmap.Icmap)
	if err != nil {
		r.Errorf("Could not initialize corosync cmap API error %d\n", tool.Code(err))
		return tool.Failure
	}
	defer keys.Close()
	text, err := cmap.Get[string](ctx, keys, "config.reload_error_message")
	if err != nil {
		return tool.Success
	}
	r.printed = append(r.printed, tool.Printable(text))
	r.Sayf("ERROR from reload: %s - see syslog for more information\n", tool.Printable(text))
	r.Errorf("Errors in applying config, corosync.conf might not match the running system\n")
	return tool.Failure
}

func (r *run) reopen(ctx context.Context) int {
	c := r.connectNamed(ctx)
	if c == nil {
		return tool.Failure
	}
	defer c.Close()
	if err := c.ReopenLogFiles(ctx); err != nil {
		r.Errorf("Could not reopen corosync logging files. Error %s\n", tool.Text(err))
		return tool.Code(err)
	}
	return tool.Success
}

// shutdown exits with success even when refused, as it always did.
func (r *run) shutdown(ctx context.Context) int {
	c := r.connect(ctx)
	if c == nil {
		return tool.Failure
	}
	defer c.Close()
	flags := cfg.ShutdownRequest
	if r.force {
		flags = cfg.ShutdownRegardless
	}
	r.Sayf("Shutting down corosync\n")
	r.Stdout.Flush()
	err := r.Retry(ctx, shutdownTries, func() error { return c.TryShutdown(ctx, flags) })
	if err != nil {
		r.Errorf("Could not shutdown (error = %d)\n", tool.Code(err))
		if errors.Is(err, cserr.Access) {
			r.Errorf("Permission denied: this user has read-only access\n")
		}
	}
	return tool.Success
}

func (r *run) kill(ctx context.Context) int {
	r.Sayf("Killing node %d\n", r.node)
	r.Stdout.Flush()
	c := r.connect(ctx)
	if c == nil {
		return tool.Failure
	}
	defer c.Close()
	if err := c.KillNode(ctx, r.node, killReason); err != nil {
		r.Errorf("Could not kill node (error = %s)\n", tool.Text(err))
		return tool.Failure
	}
	return tool.Success
}

func (r *run) addresses(ctx context.Context) int {
	c := r.connect(ctx)
	if c == nil {
		return tool.Failure
	}
	defer c.Close()
	addrs, err := c.NodeAddrs(ctx, r.node)
	if err != nil {
		r.Errorf("Could not get node address for nodeid %d\n", int32(r.node))
		return tool.Failure
	}
	if r.JSON {
		r.WriteJSON(jsonAddresses{r.node, tool.AddrList(addrs)})
	} else {
		r.Printf("%s\n", tool.Addrs(addrs))
	}
	return tool.Success
}
