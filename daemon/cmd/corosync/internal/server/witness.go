package server

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/component"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

const (
	// certificateInterval is the time between two looks at the certificate's file.
	certificateInterval = 5 * time.Second
	witnessRetry        = 30 * time.Second
)

// witnessKeeper has corosyncctl operate corosync-qdevice, one task at a time. That keeps NSS, systemd and the network out of
// the daemon. It is used on the event loop.
type witnessKeeper struct {
	*server
	config *config.Config
	queue  []func() // the first is running

	// report is the result of the last api.WitnessFollow.
	report api.WitnessReport
	// seen is the configuration at the last look, and followed what that task was run for.
	seen            *config.Config
	followed        deviceState
	lookAt, retryAt clock.Instant
	looking         bool
}

// deviceState is all that the result of api.WitnessFollow depends on.
type deviceState struct {
	model, algorithm, witness, host, port, cluster string
	nodes                                          string // their IDs
	certificate                                    int64  // the time of its last change
}

// unknownState differs from every real one.
var unknownState = deviceState{certificate: -1}

// serve implements node.ConfigSync.Witness.
func (w *witnessKeeper) serve(task api.WitnessTask, done func(api.WitnessReport)) {
	w.run(task, func(report api.WitnessReport) {
		if done(report); task.Action == api.WitnessInstall {
			w.seen = new(config.Config) // as after a change of the file
			w.follow(w.config)
		}
	})
}

func (w *witnessKeeper) run(task api.WitnessTask, done func(api.WitnessReport)) {
	if w.config.Path != config.DefaultPath { // it may be one of several daemons on the host
		done(api.WitnessReport{Error: "a witness needs a daemon that reads " + config.DefaultPath})
		return
	}
	w.queue = append(w.queue, func() {
		var report api.WitnessReport
		task.Text = w.config.Text
		w.offload(func() { report = runWitnessTask(task) }, func() {
			if w.queue = w.queue[1:]; len(w.queue) > 0 {
				w.queue[0]()
			}
			done(report)
		})
	})
	if len(w.queue) == 1 {
		w.queue[0]()
	}
}

// follow runs api.WitnessFollow after a start, after a change of the device, its certificate or the nodes, and again after an error.
// So it does not undo what an administrator does to the unit.
func (w *witnessKeeper) follow(cfg *config.Config) {
	w.config = cfg
	now := w.loop.Now()
	if cfg.Path != config.DefaultPath || len(cfg.Text) == 0 || w.looking || w.node.Stopping() || cfg == w.seen && now < w.lookAt {
		return
	}
	key := func(name string) string {
		value, _ := w.db.GetString(name)
		return value
	}
	state := deviceState{
		model: key(api.DeviceModelKey), algorithm: key("quorum.device.net.algorithm"), witness: key(api.WitnessKey),
		host: key("quorum.device.net.host"), port: key("quorum.device.net.port"), cluster: key("totem.cluster_name"),
	}
	if state.model+state.witness == "" && w.seen != nil && w.followed == (deviceState{}) && w.report.Error == "" {
		return
	}
	for i := range cfg.Nodes {
		state.nodes += fmt.Sprintln(cfg.Nodes[i].NodeID)
	}
	if cfg != w.seen && w.report.Error != "" { // the change may be the repair
		w.report.Error, w.followed = "", unknownState
	}
	w.seen, w.lookAt, w.looking = cfg, now.Add(certificateInterval), true
	w.offload(func() { state.readCertificate() }, func() {
		if state == w.followed && (w.report.Error == "" || now < w.retryAt) {
			w.looking = false
			return
		}
		w.followed = state
		w.run(api.WitnessTask{Action: api.WitnessFollow}, w.conclude)
	})
}

// readCertificate leaves the zero state if there is nothing to do.
func (d *deviceState) readCertificate() {
	if d.host == "" && !diskfile.Exists(api.WitnessMark) {
		*d = deviceState{}
	} else if info, err := os.Stat(api.CertificateDir + "/cert9.db"); err == nil {
		d.certificate = info.ModTime().UnixNano()
	}
}

func (w *witnessKeeper) conclude(report api.WitnessReport) {
	if report.Error != "" && report.Error != w.report.Error && w.followed.model != "" {
		w.log.Warningf("Cannot operate the witness: %s", report.Error)
	}
	w.report, w.retryAt, w.looking = report, w.loop.Now().Add(witnessRetry), false
	if w.config != w.seen { // the file changed during the task, which may have read either version
		w.followed = unknownState
		w.follow(w.config)
	}
}

// leave disables corosync-qdevice on a node that has been removed, and deletes its certificate.
func (w *witnessKeeper) leave() {
	if w.config.Path != config.DefaultPath || !diskfile.Exists(api.WitnessMark) {
		return
	}
	if report := runWitnessTask(api.WitnessTask{Action: api.WitnessFollow}); report.Error != "" {
		w.log.Errorf("Cannot disable corosync-qdevice: %s", report.Error)
	}
}

func runWitnessTask(task api.WitnessTask) (report api.WitnessReport) {
	ctx, cancel := context.WithTimeout(context.Background(), api.WitnessTimeout+time.Second)
	defer cancel()
	program := servicefile.Own().Path("corosyncctl")
	if inPath, err := exec.LookPath("corosyncctl"); err == nil && !diskfile.Exists(program) {
		program = inPath
	}
	input, _ := json.Marshal(task) // these types always encode
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, "/proc/self/exe", program, api.WitnessCommand)
	cmd.Args[0], cmd.Dir, cmd.Stdin, cmd.Stderr, cmd.WaitDelay = component.Launcher, "/", bytes.NewReader(input), &complaint, time.Second
	cmd.Env = []string{"PATH=" + os.Getenv("PATH") + ":/usr/sbin:/usr/bin:/sbin:/bin"}
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, &report)
	}
	if err != nil {
		report.Error = fmt.Sprintf("cannot run %s: %v: %s", program, err, bytes.TrimSpace(complaint.Bytes()))
	}
	return report
}
