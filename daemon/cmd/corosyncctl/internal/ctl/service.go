package ctl

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
)

const cfgtool = "corosync-cfgtool"

func (s *session) serviceCommand() *cli.Command {
	return &cli.Command{Name: "service", Usage: "list or replace the services of this node", Subcommands: []*cli.Command{
		{Name: "list", Usage: "show the state of each service", Action: s.action(s.listServices, 0, 0)},
		{Name: "replace", Usage: "switch a service to the installed or another executable, live", ArgsUsage: "SERVICE [FILE]",
			Action: s.action(s.replaceService, 1, 2)},
	}}
}

func (s *session) listServices(ctx context.Context, _ []string) error {
	return s.delegate(ctx, cfgtool, "--output=json", []string{"--components"})
}

func (s *session) replaceService(ctx context.Context, args []string) error {
	if err := servicefile.CheckName(args[0]); err != nil { // with a path, corosync-cfgtool would replace the daemon
		return fail(badUsage, "%v", err)
	}
	out, err := exec.CommandContext(ctx, host.Program(cfgtool), append([]string{"--replace", "--"}, args...)...).CombinedOutput()
	if text := strings.TrimSpace(string(out)); err != nil && text != "" {
		return errors.New(text[max(strings.Index(text, "failed: "), 0):]) // without its progress
	} else if err != nil {
		return err
	}
	s.say("The service %s is replaced on this node.", args[0])
	return nil
}

// checkServices returns why the daemon of a joining node could not run the services of a configuration.
func checkServices(node string, text []byte) error {
	keys := icmap.New()
	if _, err := config.Parse(config.DefaultPath, text, keyEnv{}, keys); err != nil {
		return err
	}
	daemon, err := exec.LookPath(host.Program("corosync"))
	if err == nil {
		daemon, err = filepath.EvalSymlinks(daemon)
	}
	installation := servicefile.Installation("/usr/sbin") // where the unit has it
	if err == nil {
		installation = servicefile.Installation(filepath.Dir(daemon))
	}
	var causes []string
	for _, service := range servicefile.Configured(keys) {
		if err := installation.Check(service); err != nil && !servicefile.Leftover(service.Name, service.Program) {
			causes = append(causes, fmt.Sprintf("%s cannot run the cluster's service %s: %v", node, service.Name, err))
		}
	}
	if len(causes) > 0 {
		return fail(api.Refused, "%s", strings.Join(causes, "\n"))
	}
	return nil
}
