package exporter

import "math"

// key is what a key of the statistics map becomes.
type key struct {
	family *family
	kind   string  // value of the label "type" or "state"
	per    float64 // how many make one of the unit that the metric has; 0 is 1
	none   float64 // says that there is no value yet; 0 is none
}

// Units of the map, as how many make a second.
const (
	milli = 1e3
	micro = 1e6
	nano  = 1e9
)

// noTime32 and noTime64 are the shortest of no times.
const (
	noTime32 = math.MaxUint32
	noTime64 = math.MaxUint64
)

// ringKeys are below stats.
var ringKeys = map[string]key{
	"ipcs.global.active": {family: connections},
	"ipcs.global.closed": {family: connectionsClosed},

	"pg.msg_queue_avail": {family: queueFree},
	"pg.msg_reserved":    {family: queueReserved},

	"srp.orf_token_tx":                    {family: framesSent, kind: "token"},
	"srp.orf_token_rx":                    {family: framesReceived, kind: "token"},
	"srp.mcast_tx":                        {family: framesSent, kind: "messages"},
	"srp.mcast_rx":                        {family: framesReceived, kind: "messages"},
	"srp.memb_join_tx":                    {family: framesSent, kind: "join"},
	"srp.memb_join_rx":                    {family: framesReceived, kind: "join"},
	"srp.memb_merge_detect_tx":            {family: framesSent, kind: "merge_detect"},
	"srp.memb_merge_detect_rx":            {family: framesReceived, kind: "merge_detect"},
	"srp.memb_commit_token_tx":            {family: framesSent, kind: "commit_token"},
	"srp.memb_commit_token_rx":            {family: framesReceived, kind: "commit_token"},
	"srp.token_hold_cancel_tx":            {family: framesSent, kind: "hold_cancel"},
	"srp.token_hold_cancel_rx":            {family: framesReceived, kind: "hold_cancel"},
	"srp.mcast_retx":                      {family: retransmissions},
	"srp.rx_msg_dropped":                  {family: dropped},
	"srp.operational_entered":             {family: stateEntered, kind: "operational"},
	"srp.operational_token_lost":          {family: tokenLost, kind: "operational"},
	"srp.gather_entered":                  {family: stateEntered, kind: "gather"},
	"srp.gather_token_lost":               {family: tokenLost, kind: "gather"},
	"srp.commit_entered":                  {family: stateEntered, kind: "commit"},
	"srp.commit_token_lost":               {family: tokenLost, kind: "commit"},
	"srp.recovery_entered":                {family: stateEntered, kind: "recovery"},
	"srp.recovery_token_lost":             {family: tokenLost, kind: "recovery"},
	"srp.consensus_timeouts":              {family: consensusLate},
	"srp.continuous_gather":               {family: consensusRow},
	"srp.continuous_sendmsg_failures":     {family: sendFailures},
	"srp.firewall_enabled_or_nic_failure": {family: isolated},
	"srp.time_since_token_last_received":  {family: tokenAge, per: milli},
	"srp.mtt_rx_token":                    {family: tokenRotation, per: milli},
	"srp.avg_token_workload":              {family: tokenWork, per: milli},
	"srp.avg_backlog_calc":                {family: backlog},

	"windows.rotation":    {family: windowRotation},
	"windows.visit":       {family: windowVisit},
	"windows.token_first": {family: tokenFirst},

	"shortcuts.supported": {family: shortcutsSupported},
	"shortcuts.sequencer": {family: sequencerNode},
	"shortcuts.successor": {family: successorNode},
	"shortcuts.mcast_tx":  {family: sequencedFrames},

	// The newest late turn. The others were the newest before.
	"schedmiss.0.timestamp": {family: missTime, per: milli},
	"schedmiss.0.delay":     {family: missDelay, per: milli},

	"knet.handle.tx_uncompressed_packets":      {family: plainSent},
	"knet.handle.tx_compressed_packets":        {family: compressedSent},
	"knet.handle.tx_compressed_original_bytes": {family: compressedSentFrom},
	"knet.handle.tx_compressed_size_bytes":     {family: compressedSentTo},
	"knet.handle.tx_compress_time_ave":         {family: compressTime, per: nano},
	"knet.handle.tx_compress_time_min":         {family: compressTimeMin, per: nano, none: noTime64},
	"knet.handle.tx_compress_time_max":         {family: compressTimeMax, per: nano},
	"knet.handle.rx_compressed_packets":        {family: compressedRecv},
	"knet.handle.rx_compressed_original_bytes": {family: compressedRecvFrom},
	"knet.handle.rx_compressed_size_bytes":     {family: compressedRecvTo},
	"knet.handle.rx_compress_time_ave":         {family: decompressTime, per: nano},
	"knet.handle.rx_compress_time_min":         {family: decompressTimeMin, per: nano, none: noTime64},
	"knet.handle.rx_compress_time_max":         {family: decompressTimeMax, per: nano},
	"knet.handle.tx_crypt_packets":             {family: encrypted},
	"knet.handle.tx_crypt_byte_overhead":       {family: encryptionOverhead},
	"knet.handle.tx_crypt_time_ave":            {family: encryptTime, per: nano},
	"knet.handle.tx_crypt_time_min":            {family: encryptTimeMin, per: nano, none: noTime64},
	"knet.handle.tx_crypt_time_max":            {family: encryptTimeMax, per: nano},
	"knet.handle.rx_crypt_packets":             {family: decrypted},
	"knet.handle.rx_crypt_time_ave":            {family: decryptTime, per: nano},
	"knet.handle.rx_crypt_time_min":            {family: decryptTimeMin, per: nano, none: noTime64},
	"knet.handle.rx_crypt_time_max":            {family: decryptTimeMax, per: nano},
}

// linkKeys are below stats.knet.nodeN.linkM.
var linkKeys = map[string]key{
	"enabled":         {family: linkEnabled},
	"connected":       {family: linkConnected},
	"mtu":             {family: linkMTU},
	"tx_data_packets": {family: linkSentPackets, kind: "data"},
	"rx_data_packets": {family: linkRecvPackets, kind: "data"},
	"tx_data_bytes":   {family: linkSentBytes, kind: "data"},
	"rx_data_bytes":   {family: linkRecvBytes, kind: "data"},
	"tx_data_errors":  {family: linkErrors, kind: "data"},
	"tx_data_retries": {family: linkRetries, kind: "data"},
	"tx_ping_packets": {family: linkSentPackets, kind: "ping"},
	"rx_ping_packets": {family: linkRecvPackets, kind: "ping"},
	"tx_ping_bytes":   {family: linkSentBytes, kind: "ping"},
	"rx_ping_bytes":   {family: linkRecvBytes, kind: "ping"},
	"tx_ping_errors":  {family: linkErrors, kind: "ping"},
	"tx_ping_retries": {family: linkRetries, kind: "ping"},
	"tx_pong_packets": {family: linkSentPackets, kind: "pong"},
	"rx_pong_packets": {family: linkRecvPackets, kind: "pong"},
	"tx_pong_bytes":   {family: linkSentBytes, kind: "pong"},
	"rx_pong_bytes":   {family: linkRecvBytes, kind: "pong"},
	"tx_pong_errors":  {family: linkErrors, kind: "pong"},
	"tx_pong_retries": {family: linkRetries, kind: "pong"},
	"tx_pmtu_packets": {family: linkSentPackets, kind: "pmtu"},
	"rx_pmtu_packets": {family: linkRecvPackets, kind: "pmtu"},
	"tx_pmtu_bytes":   {family: linkSentBytes, kind: "pmtu"},
	"rx_pmtu_bytes":   {family: linkRecvBytes, kind: "pmtu"},
	"tx_pmtu_errors":  {family: linkErrors, kind: "pmtu"},
	"tx_pmtu_retries": {family: linkRetries, kind: "pmtu"},
	"latency_ave":     {family: linkLatency, per: micro},
	"latency_min":     {family: linkLatencyMin, per: micro, none: noTime32},
	"latency_max":     {family: linkLatencyMax, per: micro},
	"latency_samples": {family: linkLatencyNumber},
	"down_count":      {family: linkDowns},
	"up_count":        {family: linkUps},
}

// clientKeys are below stats.ipcs.serviceS.PID.ADDRESS. They are summed up, see clients.
var clientKeys = map[string]*family{
	"queued":             clientQueue,
	"flow_control":       clientHeld,
	"requests":           clientRequests,
	"responses":          clientResponses,
	"dispatched":         clientEvents,
	"send_retries":       clientSendRetries,
	"recv_retries":       clientRecvRetries,
	"invalid_request":    clientInvalid,
	"overload":           clientOverload,
	"flow_control_count": clientFlow,
}

// leftOut are keys without a metric of their own, under the names that they have in the tables
// above, and the reason.
var leftOut = map[string]string{
	"tx_total_packets": "the sum of the types",
	"rx_total_packets": "the sum of the types",
	"tx_total_bytes":   "the sum of the types",
	"rx_total_bytes":   "the sum of the types",
	"tx_total_errors":  "the sum of the types",
	"rx_total_retries": "the sum of the types",

	"procname": "the label client",
	"queueing": "queued is not 0 then",
	"sent":     "begins anew each time that the program has read everything",

	"windows.limited_by": "the label reason of corosync_totem_window_limit",
}
