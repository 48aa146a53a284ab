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
		"1 if the daemon of this node answers. If not, the page / of the exporter says why.")
	complete = gauge("complete",
		"0 if the daemon was too slow to give the metrics of all links and programs.")
	upgradePending = gauge("upgrade_pending",
		"1 if the daemon or a service still runs an executable that has been replaced on disk.")
	clusterInfo = gauge("cluster_info",
		"Always 1. The label has the name of the cluster.", "cluster")
	nodeInfo = gauge("node_info",
		"Always 1. The name and the id of each node that the configuration lists.", "node", "id")
	nodeLocal = gauge("node_local",
		"1 for the node that this exporter runs on.", "node")
	nodeMember = gauge("node_member",
		"1 if the node is in one ring with this one.", "node")
	nodeJoins = counter("node_joins",
		"How often the node has joined since this daemon started.", "node")

	quorate = gauge("quorate",
		"1 if this part of the cluster has quorum. Without it services are stopped.")
	votesExpected = gauge("expected_votes",
		"Votes of the whole cluster, as this node expects them.")
	votesHighest = gauge("highest_expected_votes",
		"The most votes that a member expects.")
	votesTotal = gauge("present_votes",
		"Votes of the members and of the quorum device.")
	votesNeeded = gauge("quorum_votes",
		"Votes that are needed for quorum.")
	votesNode = gauge("node_votes",
		"Votes of a member.", "node")
	qdeviceAlive = gauge("qdevice_alive",
		"1 if the quorum device gives signs of life. Absent without a quorum device.")
	qdeviceCastVote = gauge("qdevice_votes",
		"Votes that the quorum device gives to this part of the cluster.")
)

// The ring.
var (
	framesSent = counter("totem_sent_frames",
		"Frames that the ring protocol has sent.", "type")
	framesReceived = counter("totem_received_frames",
		"Frames that the ring protocol has received.", "type")
	retransmissions = counter("totem_retransmissions",
		"Frames with messages that this node has sent again, because another one had lost them.")
	dropped = counter("totem_dropped_frames",
		"Frames that were malformed, or of no use in the state they came in.")
	stateEntered = counter("totem_state_entered",
		"How often a state was entered. Each new ring enters operational once.", "state")
	tokenLost = counter("totem_token_lost",
		"How often the token did not come in time, by the state at that time.", "state")
	consensusLate = counter("totem_consensus_timeouts",
		"How often the nodes did not agree in time on who is in the new ring.")
	consensusRow = gauge("totem_consecutive_consensus_timeouts",
		"The same, since the last ring was formed.")
	sendFailures = gauge("totem_consecutive_send_failures",
		"Sends that have failed since the last good one.")
	isolated = gauge("totem_isolated",
		"1 if no ring can be formed. A firewall or a network card is the usual cause.")
	tokenAge = gauge("totem_token_age_seconds",
		"Time since the token was here.")
	tokenRotation = gauge("totem_token_rotation_seconds",
		"Mean time between two visits of the token. An idle ring holds it back on purpose.")
	tokenWork = gauge("totem_token_work_seconds",
		"Mean time that this node keeps the token for its work.")
	tokenTimeout = gauge("totem_token_timeout_seconds",
		"Time without the token after which the ring is given up.")
	consensusLimit = gauge("totem_consensus_timeout_seconds",
		"Time that the nodes have to agree on a new ring.")
	backlog = gauge("totem_backlog_messages",
		"Mean number of messages that wait in the ring to be sent.")
	queueFree = gauge("totem_send_queue_free_frames",
		"Room in the queue of messages to be sent. Clients wait when there is none.")
	queueReserved = gauge("totem_send_queue_reserved_frames",
		"Room in that queue for messages that clients are about to send.")
	windowRotation = gauge("totem_rotation_window_messages",
		"Messages that all nodes together may send in a rotation of the token.")
	windowVisit = gauge("totem_visit_window_messages",
		"Messages that a node may send in one visit of the token.")
	windowLimit = gauge("totem_window_limit",
		"1 for what keeps these windows from being larger.", "reason")
	tokenFirst = gauge("totem_token_first",
		"1 if the token goes ahead of the messages, which is faster.")
	missTime = gauge("late_turn_timestamp_seconds",
		"When the daemon last did not run for most of the token timeout."+
			" Absent if it always ran in time.")
	missDelay = gauge("late_turn_delay_seconds",
		"For how long it did not run then.")
)

// The links to other nodes, with the transport knet.
var (
	linkEnabled = gauge("link_enabled",
		"1 if the link is configured.", "node", "link")
	linkConnected = gauge("link_connected",
		"1 if the other node answers on the link.", "node", "link")
	linkMTU = gauge("link_mtu_bytes",
		"Data that fit into one packet.", "node", "link")
	linkSentPackets = counter("link_sent_packets",
		"Packets sent on the link.", "node", "link", "type")
	linkSentBytes = counter("link_sent_bytes",
		"Bytes sent on the link.", "node", "link", "type")
	linkRecvPackets = counter("link_received_packets",
		"Packets received on the link. A pong answers a ping.", "node", "link", "type")
	linkRecvBytes = counter("link_received_bytes",
		"Bytes received on the link.", "node", "link", "type")
	linkErrors = counter("link_send_errors",
		"Packets that the kernel refused to send.", "node", "link", "type")
	linkRetries = counter("link_send_retries",
		"Packets that the kernel took at a later attempt.", "node", "link", "type")
	linkLatency = gauge("link_latency_seconds",
		"Mean time from a ping to its pong.", "node", "link")
	linkLatencyMin = gauge("link_latency_min_seconds",
		"The shortest such time.", "node", "link")
	linkLatencyMax = gauge("link_latency_max_seconds",
		"The longest such time.", "node", "link")
	linkLatencyNumber = counter("link_latency_samples",
		"Pongs that these times come from.", "node", "link")
	linkDowns = counter("link_downs",
		"How often the link failed. Its beginning counts as one.", "node", "link")
	linkUps = counter("link_ups",
		"How often the link came to work.", "node", "link")
)

// What knet does with packets before they are sent, and after they are received.
var (
	plainSent = counter("knet_sent_uncompressed_packets",
		"Packets that were not worth compressing, where compression is on.")
	compressedSent = counter("knet_sent_compressed_packets",
		"Packets that were compressed.")
	compressedSentFrom = counter("knet_sent_compressed_original_bytes",
		"Their bytes before compression.")
	compressedSentTo = counter("knet_sent_compressed_bytes",
		"Their bytes after compression.")
	compressTime = gauge("knet_compression_seconds",
		"Mean time to compress a packet.")
	compressTimeMin = gauge("knet_compression_min_seconds",
		"The shortest time to compress a packet.")
	compressTimeMax = gauge("knet_compression_max_seconds",
		"The longest time to compress a packet.")
	compressedRecv = counter("knet_received_compressed_packets",
		"Packets that were decompressed.")
	compressedRecvFrom = counter("knet_received_compressed_original_bytes",
		"Their bytes after decompression.")
	compressedRecvTo = counter("knet_received_compressed_bytes",
		"Their bytes before decompression.")
	decompressTime = gauge("knet_decompression_seconds",
		"Mean time to decompress a packet.")
	decompressTimeMin = gauge("knet_decompression_min_seconds",
		"The shortest time to decompress a packet.")
	decompressTimeMax = gauge("knet_decompression_max_seconds",
		"The longest time to decompress a packet.")
	encrypted = counter("knet_sent_encrypted_packets",
		"Packets that were encrypted or signed.")
	encryptionOverhead = counter("knet_sent_encryption_overhead_bytes",
		"Bytes that encryption and signatures have added.")
	encryptTime = gauge("knet_encryption_seconds",
		"Mean time to encrypt a packet.")
	encryptTimeMin = gauge("knet_encryption_min_seconds",
		"The shortest time to encrypt a packet.")
	encryptTimeMax = gauge("knet_encryption_max_seconds",
		"The longest time to encrypt a packet.")
	decrypted = counter("knet_received_encrypted_packets",
		"Packets that were decrypted.")
	decryptTime = gauge("knet_decryption_seconds",
		"Mean time to decrypt a packet.")
	decryptTimeMin = gauge("knet_decryption_min_seconds",
		"The shortest time to decrypt a packet.")
	decryptTimeMax = gauge("knet_decryption_max_seconds",
		"The longest time to decrypt a packet.")
)

// The programs that use the daemon. Their labels are the service and the name of the program.
var (
	connections = gauge("ipc_connections",
		"Connections of programs to the daemon. A program has one per service.")
	connectionsClosed = counter("ipc_closed_connections",
		"Connections that have ended.")

	clientConnections = gauge("ipc_client_connections",
		"Connections of a program to a service.", "service", "client")
	clientQueue = gauge("ipc_client_queued_events",
		"Events that the program has not read yet.", "service", "client")
	clientHeld = gauge("ipc_client_held_connections",
		"Connections that may not send now, because the ring is busy.", "service", "client")
	clientRequests = counter("ipc_client_requests",
		"Requests of the program.", "service", "client")
	clientResponses = counter("ipc_client_responses",
		"Answers to the program.", "service", "client")
	clientEvents = counter("ipc_client_events",
		"Events sent to the program.", "service", "client")
	clientSendRetries = counter("ipc_client_send_retries",
		"Attempts to send to the program while it did not read.", "service", "client")
	clientRecvRetries = counter("ipc_client_receive_retries",
		"Attempts to read a request that was not there yet.", "service", "client")
	clientInvalid = counter("ipc_client_invalid_requests",
		"Requests that the daemon refused as invalid.", "service", "client")
	clientOverload = counter("ipc_client_refused_requests",
		"Requests that the program has to repeat, because the ring was busy.", "service", "client")
	clientFlow = counter("ipc_client_flow_control_changes",
		"How often the program was told to wait, or to go on.", "service", "client")
)

// Metrics that ha_cluster_exporter of ClusterLabs has for corosync, by the same names and labels.
// Its dashboards and people's alerts use them.
var (
	haQuorate = compatible("quorate",
		"As corosync_quorate.")
	haRings = compatible("rings",
		"1 if all members answer on this link of this node.", "ring_id", "node_id", "number", "address")
	haRingErrors = compatible("ring_errors",
		"Links of this node on which a member does not answer.")
	haMemberVotes = compatible("member_votes",
		"Votes of a member, or of the quorum device, whose id is 0.", "node_id", "node", "local")
	haQuorumVotes = compatible("quorum_votes",
		"Votes of the cluster, by type.", "type")
)

func compatible(name, help string, labels ...string) *family {
	return &family{prometheus.NewDesc("ha_cluster_corosync_"+name, help, labels, nil), prometheus.GaugeValue}
}
