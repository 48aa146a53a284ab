package api

import "time"

// The keys of a witness.
const (
	// DeviceModelKey is set while corosync-qdevice is to run.
	DeviceModelKey = "quorum.device.model"
	// WitnessKey marks a device as a witness of corosyncctl. Its value identifies the certificate.
	WitnessKey = "quorum.device.witness"
	// FormerNodesKey names the nodes that were removed in their absence by half of the nodes and the witness. The witness knows no
	// revisions, so it would give them quorum as soon as the members stopped using it.
	FormerNodesKey = "quorum.device.former_nodes"
)

// WitnessCommand is the hidden command of corosyncctl with which the daemon runs a WitnessTask. It reads the task from
// standard input, and writes a WitnessReport.
const WitnessCommand = "__witness"

// WitnessTimeout bounds that command. It is shorter than the timeout of a transaction's round.
const WitnessTimeout = 35 * time.Second

// The range of quorum.device.timeout for a new witness. corosync-qdevice sends a heartbeat every 0.8 of it, but at most one a second.
const (
	LeastWitnessTimeout = 1250 * time.Millisecond
	MostWitnessTimeout  = 10 * time.Second
)

// WitnessSyncTimeout returns the least safe sync_timeout. The witness waits 2.5 heartbeats for a silent node before it votes,
// and then needs two round trips.
func WitnessSyncTimeout(timeout time.Duration) time.Duration { return 2*timeout + time.Second }

// WitnessAction is what a node does for the witness.
type WitnessAction string

// The actions.
const (
	// WitnessPing does nothing. It shows that all members can run the other actions.
	WitnessPing WitnessAction = "ping"
	// WitnessCheck verifies that the packages are installed, and that Address, if set, accepts connections.
	WitnessCheck WitnessAction = "check"
	// WitnessInstall stops corosync-qdevice, and replaces the certificate. It is refused while the device has votes.
	WitnessInstall WitnessAction = "install"
	// WitnessForget stops and disables corosync-qdevice, and deletes the certificate. It is refused while there is a device.
	WitnessForget WitnessAction = "forget"
	// WitnessFollow starts or stops corosync-qdevice as the configuration says, and inspects the certificate.
	WitnessFollow WitnessAction = "follow"
)

// WitnessTask is the argument of OpWitness.
type WitnessTask struct {
	Action      WitnessAction `json:"action"`
	Address     string        `json:"address,omitempty"` // host and port
	Certificate *Certificate  `json:"certificate,omitempty"`
	// Text is the node's running configuration. Its daemon fills it in.
	Text []byte `json:"text,omitempty"`
}

// Certificate is what corosync-qdevice needs for TLS. All nodes have the same. It is a secret.
type Certificate struct {
	CA  []byte `json:"ca"`  // DER
	Key []byte `json:"key"` // PKCS #12 with an empty password, which includes the cluster's certificate
	// Unnamed is that certificate in DER, if Key gives it no nickname.
	Unnamed []byte `json:"unnamed,omitempty"`
}

// WitnessReport is the result of a WitnessTask.
type WitnessReport struct {
	Error string `json:"error,omitempty"`
	// Expires is the end of the certificate or of its CA, whichever comes first. It is zero if there is none.
	Expires time.Time `json:"expires,omitzero"`
}

// CertificateDir is the NSS database of corosync-qdevice.
const CertificateDir = "/etc/corosync/qdevice/net/nssdb"

// WitnessMark holds the value of WitnessKey for which the database was made, if corosyncctl has made it.
const WitnessMark = CertificateDir + "/corosyncctl-witness"
