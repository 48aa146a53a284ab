package exporter

import "github.com/prometheus/client_golang/prometheus"

// family is a metric with all its labels. The label "type" tells kinds of the same thing apart,
// which may be added up.
type family struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
}

func gauge(name, help string, labels ...string) *family {
	return &family{prometheus.NewDesc("corosync_"+name, help, labels, nil), prometheus.GaugeValue}
}

func counter(name, help string, labels ...string) *family {
	return &family{prometheus.NewDesc("corosync_"+name+"_total", help, labels, nil), prometheus.CounterValue}
}

// The cluster.
var (
	up = gauge("up",
		"1 if the local daemon responds. Otherwise the exporter's index page shows the error.")
	complete = gauge("complete",
		"0 if the scrape timed out before all link and client metrics were read.")
	upgradePending = gauge("upgrade_pending",
		"1 if the daemon or a service still runs an executable that has been replaced on disk.")
	clusterInfo = gauge("cluster_info",
		"Always 1, labelled with the cluster name.", "cluster")
	nodeInfo = gauge("node_info",
		"Always 1, labelled with the name and ID of each configured node.", "node", "id")
	nodeLocal = gauge("node_local",
		"1 for the node that this exporter runs on.", "node")
	nodeMember = gauge("node_member",
		"1 if the node is in the local node's membership.", "node")
	nodeStopped = gauge("node_stopped",
		"1 if the node is absent because an administrator stopped or removed it. Absent with the C daemon.", "node")
	failures = counter("unplanned_membership_changes",
		"Membership changes other than joins, clean stops and removals. Absent with the C daemon.")
	nearMisses = counter("near_misses",
		"Outages that the ring survived, such as a token that took over half its timeout. Absent with the C daemon.")
	nodeStalls = counter("node_stalls",
		"Times a pause or outage of the node stalled the ring without changing its members. Absent with the C daemon.", "node")
	networkStalls = counter("network_stalls",
		"Times an outage that is attributed to no single node stalled the ring. Absent with the C daemon.")
	nodeJoins = counter("node_joins",
		"Times the node has joined since the local daemon started.", "node")

	quorate = gauge("quorate",
		"1 if the local partition is quorate.")
	votesExpected = gauge("expected_votes",
		"Expected votes according to the local node.")
	votesHighest = gauge("highest_expected_votes",
		"Highest expected votes of any member.")
	votesTotal = gauge("present_votes",
		"Votes of the members and of the quorum device.")
	votesNeeded = gauge("quorum_votes",
		"Votes required for quorum.")
	votesNode = gauge("node_votes",
		"Votes of a member.", "node")
	qdeviceAlive = gauge("qdevice_alive",
		"1 if the quorum device is sending heartbeats. Absent without a quorum device.")
	qdeviceCastVote = gauge("qdevice_votes",
		"Votes that the quorum device casts for the local partition.")
)

// The ring.
var (
	framesSent = counter("totem_sent_frames",
		"Totem frames sent.", "type")
	framesReceived = counter("totem_received_frames",
		"Totem frames received.", "type")
	retransmissions = counter("totem_retransmissions",
		"Message frames retransmitted at the request of other nodes.")
	dropped = counter("totem_dropped_frames",
		"Frames dropped as malformed or invalid in the current protocol state.")
	stateEntered = counter("totem_state_entered",
		"Transitions into each Totem state. Each new ring enters operational once.", "state")
	tokenLost = counter("totem_token_lost",
		"Token timeouts, by Totem state.", "state")
	consensusLate = counter("totem_consensus_timeouts",
		"Consensus timeouts while forming a new membership.")
	consensusRow = gauge("totem_consecutive_consensus_timeouts",
		"Consensus timeouts since the last ring formed.")
	sendFailures = gauge("totem_consecutive_send_failures",
		"Send failures since the last successful send.")
	isolated = gauge("totem_isolated",
		"1 if no ring can be formed. A firewall or a network card is the usual cause.")
	tokenAge = gauge("totem_token_age_seconds",
		"Time since the token was last received.")
	tokenRotation = gauge("totem_token_rotation_seconds",
		"Mean token rotation time. An idle ring holds the token, which raises this value.")
	tokenWork = gauge("totem_token_work_seconds",
		"Mean time that the local node holds the token for processing.")
	tokenTimeout = gauge("totem_token_timeout_seconds",
		"Effective token timeout.")
	consensusLimit = gauge("totem_consensus_timeout_seconds",
		"Effective consensus timeout.")
	backlog = gauge("totem_backlog_messages",
		"Mean number of messages queued for sending in the whole ring.")
	queueFree = gauge("totem_send_queue_free_frames",
		"Free capacity of the send queue. Clients are flow-controlled when it is full.")
	queueReserved = gauge("totem_send_queue_reserved_frames",
		"Capacity of the send queue reserved for client messages.")
	windowRotation = gauge("totem_rotation_window_messages",
		"Congestion window: messages that all nodes together may send per token rotation.")
	windowVisit = gauge("totem_visit_window_messages",
		"Messages that one node may send per token visit.")
	windowLimit = gauge("totem_window_limit",
		"1 for the factor that currently limits the congestion window.", "reason")
	tokenFirst = gauge("totem_token_first",
		"1 if the token is forwarded ahead of the messages, which is faster.")
	shortcutsSupported = gauge("totem_shortcuts_supported",
		"1 while all members support totem.token_shortcuts.")
	sequencerNode = gauge("totem_sequencer_nodeid",
		"The node that assigns sequence numbers, or 0 if senders wait for the token.")
	successorNode = gauge("totem_successor_nodeid",
		"The node to which this one passes the token.")
	sequencedFrames = counter("totem_sequenced_frames_total",
		"Frames sent without waiting for the token.")
	missTime = gauge("late_turn_timestamp_seconds",
		"Time of the daemon's last scheduling pause that lasted most of the token timeout."+
			" Absent if there was none.")
	missDelay = gauge("late_turn_delay_seconds",
		"Duration of the last scheduling pause.")
)

// The links to other nodes, with the transport knet.
var (
	linkEnabled = gauge("link_enabled",
		"1 if the link is configured.", "node", "link")
	linkConnected = gauge("link_connected",
		"1 if the peer responds to heartbeats on the link.", "node", "link")
	linkMTU = gauge("link_mtu_bytes",
		"Maximum payload per packet on the link.", "node", "link")
	linkSentPackets = counter("link_sent_packets",
		"Packets sent on the link.", "node", "link", "type")
	linkSentBytes = counter("link_sent_bytes",
		"Bytes sent on the link.", "node", "link", "type")
	linkRecvPackets = counter("link_received_packets",
		"Packets received on the link. A pong is the reply to a heartbeat ping.", "node", "link", "type")
	linkRecvBytes = counter("link_received_bytes",
		"Bytes received on the link.", "node", "link", "type")
	linkErrors = counter("link_send_errors",
		"Send errors on the link.", "node", "link", "type")
	linkRetries = counter("link_send_retries",
		"Send retries on the link.", "node", "link", "type")
	linkLatency = gauge("link_latency_seconds",
		"Mean link latency, measured by heartbeats.", "node", "link")
	linkLatencyMin = gauge("link_latency_min_seconds",
		"Minimum link latency.", "node", "link")
	linkLatencyMax = gauge("link_latency_max_seconds",
		"Maximum link latency.", "node", "link")
	linkLatencyNumber = counter("link_latency_samples",
		"Latency samples taken.", "node", "link")
	linkDowns = counter("link_downs",
		"Times the link went down. The initial down state counts as one.", "node", "link")
	linkUps = counter("link_ups",
		"Times the link came up.", "node", "link")
)

// What knet does with packets before they are sent, and after they are received.
var (
	plainSent = counter("knet_sent_uncompressed_packets",
		"Packets sent uncompressed although compression is enabled.")
	compressedSent = counter("knet_sent_compressed_packets",
		"Packets that were compressed.")
	compressedSentFrom = counter("knet_sent_compressed_original_bytes",
		"Size of compressed packets before compression.")
	compressedSentTo = counter("knet_sent_compressed_bytes",
		"Size of compressed packets after compression.")
	compressTime = gauge("knet_compression_seconds",
		"Mean time to compress a packet.")
	compressTimeMin = gauge("knet_compression_min_seconds",
		"Minimum time to compress a packet.")
	compressTimeMax = gauge("knet_compression_max_seconds",
		"Maximum time to compress a packet.")
	compressedRecv = counter("knet_received_compressed_packets",
		"Packets that were decompressed.")
	compressedRecvFrom = counter("knet_received_compressed_original_bytes",
		"Size of received compressed packets after decompression.")
	compressedRecvTo = counter("knet_received_compressed_bytes",
		"Size of received compressed packets before decompression.")
	decompressTime = gauge("knet_decompression_seconds",
		"Mean time to decompress a packet.")
	decompressTimeMin = gauge("knet_decompression_min_seconds",
		"Minimum time to decompress a packet.")
	decompressTimeMax = gauge("knet_decompression_max_seconds",
		"Maximum time to decompress a packet.")
	encrypted = counter("knet_sent_encrypted_packets",
		"Packets that were encrypted or signed.")
	encryptionOverhead = counter("knet_sent_encryption_overhead_bytes",
		"Bytes that encryption and signatures have added.")
	encryptTime = gauge("knet_encryption_seconds",
		"Mean time to encrypt a packet.")
	encryptTimeMin = gauge("knet_encryption_min_seconds",
		"Minimum time to encrypt a packet.")
	encryptTimeMax = gauge("knet_encryption_max_seconds",
		"Maximum time to encrypt a packet.")
	decrypted = counter("knet_received_encrypted_packets",
		"Packets that were decrypted.")
	decryptTime = gauge("knet_decryption_seconds",
		"Mean time to decrypt a packet.")
	decryptTimeMin = gauge("knet_decryption_min_seconds",
		"Minimum time to decrypt a packet.")
	decryptTimeMax = gauge("knet_decryption_max_seconds",
		"Maximum time to decrypt a packet.")
)

// The programs that use the daemon. Their labels are the service and the name of the program.
var (
	connections = gauge("ipc_connections",
		"Open IPC connections. A client has one per service.")
	connectionsClosed = counter("ipc_closed_connections",
		"IPC connections closed.")

	clientConnections = gauge("ipc_client_connections",
		"Connections of a client to a service.", "service", "client")
	clientQueue = gauge("ipc_client_queued_events",
		"Events queued for the client.", "service", "client")
	clientHeld = gauge("ipc_client_held_connections",
		"Connections blocked by flow control.", "service", "client")
	clientRequests = counter("ipc_client_requests",
		"Requests received from the client.", "service", "client")
	clientResponses = counter("ipc_client_responses",
		"Responses sent to the client.", "service", "client")
	clientEvents = counter("ipc_client_events",
		"Events sent to the client.", "service", "client")
	clientSendRetries = counter("ipc_client_send_retries",
		"Send retries because the client was not reading.", "service", "client")
	clientRecvRetries = counter("ipc_client_receive_retries",
		"Receive retries because no request was available.", "service", "client")
	clientInvalid = counter("ipc_client_invalid_requests",
		"Requests rejected as invalid.", "service", "client")
	clientOverload = counter("ipc_client_refused_requests",
		"Requests rejected because the ring was overloaded; the client must retry.", "service", "client")
	clientFlow = counter("ipc_client_flow_control_changes",
		"Changes of the client's flow control state.", "service", "client")
)

// Metrics that ha_cluster_exporter of ClusterLabs has for corosync, by the same names and labels.
// Its dashboards and people's alerts use them.
var (
	haQuorate = compatible("quorate",
		"Same as corosync_quorate.")
	haRings = compatible("rings",
		"1 if all members are reachable on this local link.", "ring_id", "node_id", "number", "address")
	haRingErrors = compatible("ring_errors",
		"Local links on which a member is unreachable.")
	haMemberVotes = compatible("member_votes",
		"Votes of a member, or of the quorum device, whose id is 0.", "node_id", "node", "local")
	haQuorumVotes = compatible("quorum_votes",
		"Votes of the cluster, by type.", "type")
)

func compatible(name, help string, labels ...string) *family {
	return &family{prometheus.NewDesc("ha_cluster_corosync_"+name, help, labels, nil), prometheus.GaugeValue}
}
