package qdevice

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

const (
	serverDatabase = database("/etc/corosync/qnetd/nssdb")
	serverAccount  = "coroqnetd"

	// waitOption lets the server wait leastWait heartbeats for a silent node. Such a node keeps its vote for up to 2.25, so
	// with the default of 1.5 the other side gets the vote while it still has it.
	waitOption = "-S dpd_interval_coefficient=2.5"
	leastWait  = 2.5

	serverOptions = "-s req " + waitOption
	requiresTLS   = "Required (client certificate required)"
	optionsPlace  = "COROSYNC_QNETD_OPTIONS (in /etc/default/corosync-qnetd or /etc/sysconfig/corosync-qnetd)"
)

var waitSyntax = regexp.MustCompile(`dpd_interval_coefficient=([^, ]*)`)

// waitsLongEnough reports whether a command line has waitOption, or a longer wait. The last value counts.
func waitsLongEnough(args []string) bool {
	var wait float64
	for _, m := range waitSyntax.FindAllStringSubmatch(strings.Join(args, " "), -1) {
		wait, _ = strconv.ParseFloat(m[1], 64) // the server has accepted it
	}
	return wait >= leastWait
}

// Server is the corosync-qnetd of this host.
type Server struct {
	daemon host.Helper
	// status is the output of its tool. It is empty while the server is stopped.
	status string
}

// FindServer returns the server, or why it cannot be a witness.
func FindServer(ctx context.Context) (*Server, error) {
	if err := cmp.Or(require("corosync-qnetd", "corosync-qnetd", "corosync-qnetd-tool", "corosync-qnetd-certutil"), requireNSS()); err != nil {
		return nil, err
	}
	s := &Server{daemon: host.FindHelper("corosync-qnetd")}
	if err := s.daemon.CheckUnit(); err != nil {
		return nil, err
	}
	if serverDatabase.exists() {
		ca, err := serverDatabase.certificate(ctx, caNickname)
		if err != nil {
			return nil, err
		}
		if time.Now().After(ca.NotAfter) {
			return nil, fmt.Errorf("the CA of corosync-qnetd has expired; stop the server, and delete %s", serverDatabase)
		}
	}
	if !s.daemon.Running() {
		return s, nil
	}
	if err := s.query(ctx); err != nil {
		return nil, err
	}
	if s.keepsOptions() && !waitsLongEnough(s.daemon.Args()) {
		return nil, fmt.Errorf("the running corosync-qnetd gives up a silent node so early that both halves of a cluster can have quorum; "+
			"add '%s' to %s, and restart it while its clusters have all their nodes", waitOption, optionsPlace)
	}
	return s, nil
}

// keepsOptions reports a server that must not be restarted. That would take the vote from clusters that may depend on it, and they
// may not use TLS. Without a unit, it would also lose its options.
func (s *Server) keepsOptions() bool {
	return s.Running() && serverDatabase.exists() && (field(s.status, "Connected clusters") != "0" || !s.daemon.Active())
}

func (s *Server) query(ctx context.Context) (err error) {
	if s.status, err = s.daemon.Status(ctx); err == nil && strings.HasPrefix(field(s.status, "TLS"), "Unsupported") {
		return errors.New("corosync-qnetd runs without TLS; remove '-s off' from its options, and restart it")
	}
	return err
}

// Running reports whether the server runs.
func (s *Server) Running() bool { return s.status != "" }

// Port returns the TCP port of the server. That of a stopped one is assumed to be the default.
func (s *Server) Port() string {
	address := field(s.status, "QNetd address")
	return cmp.Or(address[strings.LastIndexByte(address, ':')+1:], DefaultPort)
}

// Listen stands in for a stopped server, so that the nodes can test the port before anything changes.
func (s *Server) Listen(ctx context.Context) (stop func(), err error) {
	if s.Running() {
		return func() {}, nil
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", ":"+DefaultPort)
	if err != nil {
		return nil, fmt.Errorf("corosync-qnetd is stopped, and its port is not free: %w", err)
	}
	return func() { _ = l.Close() }, nil
}

func ownerFile(cluster string) string { return serverDatabase.path("cluster-" + cluster + ".uuid") }

func owner(cluster string) string {
	uuid, _ := os.ReadFile(ownerFile(cluster)) // it may be absent
	return strings.TrimSpace(string(uuid))
}

// Clusters lists those for which corosyncctl has made this host the witness.
func Clusters() (names []string) {
	paths, _ := filepath.Glob(ownerFile("*")) // the pattern is valid
	for _, path := range paths {
		names = append(names, strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), "cluster-"), ".uuid"))
	}
	return names
}

// issuedFile is where corosync-qnetd-certutil leaves a certificate, also for pcs, crmsh and pvecm.
func issuedFile(cluster string) string { return serverDatabase.path("cluster-" + cluster + ".crt") }

// Usage is what a server knows about the name of a cluster.
type Usage struct {
	// Known reports that a cluster has it. UUID is that cluster's, if corosyncctl has set it up.
	Known bool
	UUID  string
	// Connected reports that nodes use it now.
	Connected bool
}

// Usage looks up the name of a cluster.
func (s *Server) Usage(ctx context.Context, cluster string) (u Usage, err error) {
	u.UUID = owner(cluster)
	if s.Running() {
		var list string
		list, err = s.daemon.Ask(ctx, "-l", "-c", cluster)
		u.Connected = strings.Contains(list, "Node ID")
	}
	u.Known = u.Connected || u.UUID != "" || nodestate.Exists(issuedFile(cluster))
	return u, err
}

// Start makes the server run, now and at boot. It returns a warning if the server does not require TLS.
func (s *Server) Start(ctx context.Context) (warning string, err error) {
	if s.keepsOptions() {
		err = s.daemon.Start(ctx) // enables it
	} else {
		err = s.restart(ctx)
	}
	if err == nil && field(s.status, "TLS") != requiresTLS {
		warning = "corosync-qnetd also accepts clients without a certificate. If all its clusters use TLS, put '-s req -c on' into " +
			optionsPlace + ", and restart it while they have all their nodes."
	}
	return warning, err
}

// restart applies serverOptions, or else leaves the server as it was found.
func (s *Server) restart(ctx context.Context) (err error) {
	if !serverDatabase.exists() {
		if err := createCA(ctx); err != nil {
			return err
		}
	}
	if err := cmp.Or(s.daemon.Stop(ctx), s.daemon.Override(ctx, "-f "+serverOptions+" $COROSYNC_QNETD_OPTIONS")); err != nil {
		return err
	}
	wasRunning := s.Running()
	if err = s.daemon.Start(ctx, strings.Fields(serverOptions)...); err == nil {
		err = s.query(ctx)
	}
	if err == nil && !waitsLongEnough(s.daemon.Args()) {
		err = fmt.Errorf("with a dpd_interval_coefficient below %v, both halves of a cluster can have quorum; remove it from %s", leastWait, optionsPlace)
	}
	if err != nil && errors.Join(s.daemon.Stop(ctx), s.daemon.Override(ctx, "")) == nil && wasRunning {
		_ = s.daemon.Start(ctx)
	}
	return err
}

// Systemd reports whether the server has a unit.
func (s *Server) Systemd() bool { return s.daemon.Systemd }

// createCA also lets the server's account read the database, as Debian's package does.
func createCA(ctx context.Context) error {
	if out, err := host.Run(ctx, "corosync-qnetd-certutil", "-i", "-G"); err != nil || !serverDatabase.exists() {
		return fmt.Errorf("corosync-qnetd-certutil cannot create %s:\n%s", serverDatabase, out)
	}
	if group, err := user.LookupGroup(serverAccount); err == nil {
		gid, _ := strconv.Atoi(group.Gid)
		for _, name := range []string{".", "cert9.db", "key4.db"} {
			_ = os.Chown(serverDatabase.path(name), -1, gid) // if that is denied, the start reports it
		}
	}
	return nil
}

// Sign reserves the name of a cluster, and issues a certificate for it. It returns that and the CA's.
func (s *Server) Sign(ctx context.Context, cluster, uuid string, request []byte) (ca, issued []byte, err error) {
	if r, err := x509.ParseCertificateRequest(request); err != nil || r.Subject.CommonName != cluster {
		return nil, nil, fmt.Errorf("the signing request is not one of the cluster %q", cluster)
	}
	authority, err := serverDatabase.certificate(ctx, caNickname)
	if err != nil {
		return nil, nil, err
	}
	path := serverDatabase.path("cluster-" + cluster + ".crq")
	defer func() { _ = os.Remove(path) }()
	err = errors.Join(nodestate.WriteFile(ownerFile(cluster), []byte(uuid+"\n"), 0o644), os.WriteFile(path, request, 0o600), os.RemoveAll(issuedFile(cluster)))
	if err != nil {
		return nil, nil, err
	}
	out, _ := host.Run(ctx, "corosync-qnetd-certutil", "-s", "-c", path, "-n", cluster) // its exit code ignores that of certutil
	if issued, _ = os.ReadFile(issuedFile(cluster)); len(issued) == 0 {
		return nil, nil, fmt.Errorf("corosync-qnetd-certutil has issued no certificate:\n%s", out)
	}
	for _, name := range Clusters() {
		if name != cluster && owner(name) == uuid { // it has been renamed
			_, _ = os.Remove(issuedFile(name)), os.Remove(ownerFile(name))
		}
	}
	return authority.Raw, issued, nil
}
