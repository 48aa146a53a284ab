package ctl

import (
	"math"

	"github.com/urfave/cli/v2"
)

const unlimited = math.MaxInt

func (s *session) app() *cli.App {
	app := &cli.App{
		Name: "corosyncctl", HelpName: "corosyncctl", Usage: "create and change a Corosync cluster",
		Description: "Run 'init' on the first node. For each further node, run 'invite' on a member, and the\n" +
			"command that it prints on the new node. --version prints the release. See corosyncctl(8).",
		Writer: s.stdout, ErrWriter: s.stderr, HideVersion: true,
		Flags: []cli.Flag{jsonFlag()}, Action: missingCommand, OnUsageError: usageError, ExitErrHandler: func(*cli.Context, error) {},
	}
	app.Commands = append(s.nodeCommands(), []*cli.Command{
		{Name: "config", Usage: "show or change corosync.conf on all nodes", Subcommands: s.configCommands()},
		{Name: "key", Usage: "manage the cluster key", Subcommands: []*cli.Command{
			{Name: "rotate", Usage: "replace the key on all members", Flags: append(s.riskFlags(), s.dryRunFlag()), Action: s.action(s.rotateKey, 0, 0)},
		}},
		{Name: "enable", Usage: "let the members change this node's files", Flags: []cli.Flag{s.ifNeededFlag()}, Action: s.action(s.enable, 0, 0)},
		{Name: "disable", Usage: "refuse changes to this node's files", Flags: []cli.Flag{s.ifNeededFlag()}, Action: s.action(s.disable, 0, 0)},
		{Name: "status", Usage: "show membership, quorum, links and health", SkipFlagParsing: true, Action: s.action(s.status, 0, unlimited)},
		{Name: "incidents", Usage: "show why nodes have left", ArgsUsage: "[NODE...]", SkipFlagParsing: true, Action: s.action(s.incidents, 0, unlimited)},
		{Name: "ok-to-stop", Usage: "check whether nodes or a site can stop safely", ArgsUsage: "[NODE|SITE...]", SkipFlagParsing: true, Action: s.action(s.okToStop, 0, unlimited)},
		s.witnessCommand(),
		s.kvCommand(),
		s.lockCommand(),
		s.serviceCommand(),
		s.snapshotCommand(),
		{Name: "completion", Usage: "print the completion script for a shell", ArgsUsage: "[bash|zsh]", Action: s.action(s.completion, 0, 1)},
	}...)
	addDefaults(app.Commands)
	return app
}

func addDefaults(commands []*cli.Command) {
	for _, c := range commands {
		c.Flags, c.OnUsageError, c.HideHelpCommand = append(c.Flags, jsonFlag()), usageError, true
		if addDefaults(c.Subcommands); c.Action == nil {
			c.Action = missingCommand
		}
	}
}

// jsonFlag is for the help and the completion. arrange consumes it, so that it also applies to usage errors.
func jsonFlag() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print the result, or the error, as JSON", DisableDefaultText: true}
}

func (s *session) forceFlag() cli.Flag {
	return &cli.BoolFlag{Name: "force", Usage: "accept the risks that the command has named", Destination: &s.force, DisableDefaultText: true}
}

func (s *session) riskFlags() []cli.Flag {
	return []cli.Flag{
		&cli.GenericFlag{Name: "accept", Usage: "accept the risks of this `NAME`, or of several with commas", Value: &s.accepted}, s.forceFlag(),
	}
}

func (s *session) ifNeededFlag() cli.Flag {
	return &cli.BoolFlag{Name: "if-needed", Usage: "succeed without a change if the goal is already reached", Destination: &s.ifNeeded, DisableDefaultText: true}
}

func (s *session) dryRunFlag() cli.Flag {
	return &cli.BoolFlag{Name: "dry-run", Usage: "validate and print the plan, but change nothing", Destination: &s.dryRun, DisableDefaultText: true}
}

func (s *session) changeFlags() []cli.Flag {
	return append(s.riskFlags(), s.dryRunFlag(), s.ifNeededFlag())
}

func (s *session) nodeCommands() []*cli.Command {
	link := &cli.StringSliceFlag{Name: "link", Usage: "this node's `ADDRESS`, interface or subnet, once for each link", Destination: &s.links}
	name := &cli.StringFlag{Name: "node-name", Usage: "this node's `NAME`", DefaultText: "the host name", Destination: &s.nodeName}
	site := &cli.StringFlag{Name: "site", Usage: "the `LABEL` of this host's site, which changes no vote", Destination: &s.site}
	return []*cli.Command{
		{Name: "init", Usage: "start an encrypted cluster of this one node", ArgsUsage: "[KEY=VALUE...]", Action: s.action(s.init, 0, unlimited),
			Flags: append([]cli.Flag{
				&cli.StringFlag{Name: "name", Usage: "the name of the `CLUSTER`", Value: "cluster", Destination: &s.clusterName}, link, name, site,
			}, s.changeFlags()...)},
		{Name: "invite", Usage: "print the command with which a node or a witness can join", Action: s.action(s.invite, 0, 0), Flags: []cli.Flag{
			&cli.BoolFlag{Name: "witness", Usage: "invite a host that only gives a third vote", Destination: &s.forWitness, DisableDefaultText: true},
			&cli.UintFlag{Name: "count", Usage: "admit this `NUMBER` of nodes", Value: 1, Destination: &s.count},
			&cli.DurationFlag{Name: "expires", Usage: "close the invitation after this `DURATION`", Value: defaultLifetime, Destination: &s.expires},
			&cli.StringFlag{Name: "listen", Usage: "listen on this `ADDRESS`", DefaultText: "that of the first link", Destination: &s.listen},
			&cli.UintFlag{Name: "port", Usage: "listen on this TCP `PORT`", DefaultText: "5405, or the next free one", Destination: &s.port},
			&cli.BoolFlag{Name: "wait", Usage: "stay in the foreground until the nodes have joined", Destination: &s.wait, DisableDefaultText: true},
			&cli.BoolFlag{Name: "cancel", Usage: "close all invitations of this node", Destination: &s.cancel, DisableDefaultText: true},
		}},
		{Name: "join", Usage: "add this host to a cluster, or refresh its files", ArgsUsage: "TOKEN|-", Action: s.action(s.join, 1, 1), Flags: append(s.riskFlags(),
			link, name, site, &cli.UintFlag{Name: "node-id", Usage: "this node's `ID`", DefaultText: "the next unused one", Destination: &s.nodeID}, s.ifNeededFlag(),
		)},
		{Name: "remove", Usage: "remove a running or a dead node", ArgsUsage: "NODE", Flags: s.changeFlags(), Action: s.action(s.remove, 1, 1)},
	}
}

func (s *session) configCommands() []*cli.Command {
	return []*cli.Command{
		{Name: "show", Usage: "print the running or an earlier configuration", ArgsUsage: "[ID]", Action: s.action(s.show, 0, 1)},
		{Name: "set", Usage: "set keys, such as totem.token or node.NAME.ring1_addr", ArgsUsage: "KEY=VALUE...", Flags: s.changeFlags(), Action: s.action(s.set, 1, unlimited)},
		{Name: "unset", Usage: "delete keys or sections", ArgsUsage: "KEY...", Flags: s.changeFlags(), Action: s.action(s.unset, 1, unlimited)},
		{Name: "edit", Usage: "change the configuration in an editor", Flags: s.changeFlags(), Action: s.action(s.edit, 0, 0)},
		{Name: "apply", Usage: "replace the configuration with a file", ArgsUsage: "FILE|-", Flags: s.changeFlags(), Action: s.action(s.apply, 1, 1)},
		{Name: "diff", Usage: "compare the running configuration, files and earlier versions", ArgsUsage: "[FILE|ID [FILE|ID]]", Action: s.action(s.diff, 0, 2)},
		{Name: "history", Usage: "list the earlier versions", Action: s.action(s.history, 0, 0)},
		{Name: "rollback", Usage: "return to the previous or an earlier version", ArgsUsage: "[ID]", Flags: s.changeFlags(), Action: s.action(s.rollback, 0, 1)},
	}
}
