package ctl

import (
	"context"
	"encoding/base64"
	"strconv"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

const kvName = "kv"

// kvCall is one run of a kv command that uses the service.
type kvCall struct {
	*session
	flags    *cli.Context
	client   *kv.Client
	key      string
	value    []byte
	revision uint64 // of --if-revision or --after
	timeout  time.Duration
	// untimed is the context without --timeout, for the commands that run until a signal.
	untimed context.Context
}

func (s *session) kvCommand() *cli.Command {
	toggle := func(name, usage string) cli.Flag {
		return &cli.BoolFlag{Name: name, Usage: usage, DisableDefaultText: true}
	}
	prefix := toggle("prefix", "select all keys that begin with KEY")
	stale := toggle("stale", "read this node's replica, which may lack the latest writes")
	ifRevision := &cli.StringFlag{Name: "if-revision", Usage: "only if the key was last written at this `REVISION`"}
	ifValue := &cli.StringFlag{Name: "if-value", Usage: "only if the key has this `VALUE`"}
	with := func(flags ...cli.Flag) []cli.Flag {
		return append(flags, toggle("base64", "keys and values on the command line are in base64"),
			&cli.StringFlag{Name: "timeout", Usage: "wait for a response for at most this `DURATION`", Value: "1m"})
	}
	return &cli.Command{Name: kvName, Usage: "use the key-value service", Subcommands: append(s.switchCommands(&kvService), []*cli.Command{
		{Name: "get", Usage: "print a value", ArgsUsage: "KEY", Flags: with(stale), Action: s.kvAction((*kvCall).get, 1, 1)},
		{Name: "put", Usage: "store a value, or standard input", ArgsUsage: "KEY [VALUE|-]", Action: s.kvAction((*kvCall).put, 1, 2), Flags: with(
			ifRevision, ifValue, toggle("if-absent", "only if the key does not exist"),
			toggle("session", "keep running, and have the key deleted when this command ends"))},
		{Name: "delete", Aliases: []string{"del"}, Usage: "delete keys", ArgsUsage: "KEY", Action: s.kvAction((*kvCall).delete, 1, 1),
			Flags: with(prefix, ifRevision, ifValue, s.forceFlag())},
		{Name: "list", Usage: "print keys and values", ArgsUsage: "[PREFIX]", Action: s.kvAction((*kvCall).list, 0, 1),
			Flags: with(stale, toggle("keys-only", "omit the values"))},
		{Name: "watch", Usage: "print changes as they happen", ArgsUsage: "[KEY]", Action: s.kvAction((*kvCall).watch, 0, 1), Flags: with(
			prefix, &cli.StringFlag{Name: "after", Usage: "begin after this `REVISION`", DefaultText: "the latest"})},
		{Name: "status", Usage: "print the revision and the size of the store", Flags: with(), Action: s.kvAction((*kvCall).status, 0, 0)},
	}...)}
}

func (s *session) kvAction(command func(*kvCall, context.Context) error, least, most int) cli.ActionFunc {
	return func(flags *cli.Context) error {
		return s.action(func(ctx context.Context, _ []string) error {
			c := &kvCall{session: s, flags: flags, untimed: ctx}
			if err := c.parseNumbers(); err != nil {
				return err
			}
			if err := c.readOperands(); err != nil {
				return err
			}
			return explainKVError(c.run(ctx, command))
		}, least, most)(flags)
	}
}

func (c *kvCall) run(ctx context.Context, command func(*kvCall, context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	if c.client, err = kv.Dial(ctx); err != nil {
		return err
	}
	defer func() { _ = c.client.Close() }()
	return command(c, ctx)
}

func (c *kvCall) parseNumbers() (err error) {
	for _, name := range []string{"if-revision", "after"} {
		if !c.flags.IsSet(name) {
			continue
		}
		if c.revision, err = strconv.ParseUint(c.flags.String(name), 10, 64); err != nil {
			return fail(badUsage, "--%s needs a revision, not %q", name, c.flags.String(name))
		}
	}
	text := c.flags.String("timeout")
	if c.timeout, err = time.ParseDuration(text); err != nil {
		c.timeout, err = time.ParseDuration(text + "s")
	}
	if err != nil || c.timeout <= 0 {
		return fail(badUsage, "--timeout needs a positive number of seconds, or a duration such as 500ms, not %q", text)
	}
	return nil
}

func (c *kvCall) readOperands() error {
	args := c.flags.Args()
	key, err := c.decode(args.First())
	switch c.key = string(key); {
	case err != nil || c.flags.Command.Name != "put":
	case args.Len() == 2 && args.Get(1) != "-":
		c.value, err = c.decode(args.Get(1))
	default:
		c.value, err = c.readValue()
	}
	return err
}

func (c *kvCall) decode(operand string) ([]byte, error) {
	if !c.flags.Bool("base64") {
		return []byte(operand), nil
	}
	b, err := base64.StdEncoding.DecodeString(operand)
	if err != nil {
		return nil, fail(badUsage, "%.40q: %v", operand, err)
	}
	return b, nil
}

func (c *kvCall) conditions() (list []kv.Condition, err error) {
	if c.flags.Bool("if-absent") {
		list = append(list, kv.IfAbsent())
	}
	if c.flags.IsSet("if-revision") {
		list = append(list, kv.IfRevision(c.revision))
	}
	value, err := c.decode(c.flags.String("if-value"))
	if c.flags.IsSet("if-value") {
		list = append(list, kv.IfValue(value))
	}
	if len(list) > 1 && c.flags.Bool("if-absent") || len(list) > 0 && c.flags.Bool("prefix") {
		return nil, fail(badUsage, "--if-absent and --prefix cannot be combined with --if-revision or --if-value")
	}
	return list, err
}

func (c *kvCall) readOptions() (list []kv.ReadOption) {
	if c.flags.Bool("stale") {
		list = append(list, kv.Stale)
	}
	if c.flags.Bool("keys-only") {
		list = append(list, kv.KeysOnly)
	}
	return list
}
