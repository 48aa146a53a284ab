package api

import "time"

// The keys of a witness.
const (
	// DeviceModelKey is set while a quorum device has votes.
	DeviceModelKey = "quorum.device.model"
	// WitnessKey marks a device as a witness of corosyncctl. Its value identifies the certificate.
	WitnessKey = "quorum.device.witness"
)

// WitnessCommand is the hidden command of corosyncctl with which the daemon runs a WitnessTask. It reads the task from
// standard input, and writes a WitnessReport.
const WitnessCommand = "__witness"

// WitnessAction is what a node does for the witness.
type WitnessAction string

// The actions.
const (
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
