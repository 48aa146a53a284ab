package knet

import (
	"math"
	"time"
)

// LinkStats are the state and the counters of one link to one host. Bytes are those of datagrams on the way out, and
// of packets without encryption on the way in, as libknet counts them. The tags are names below stats.knet.nodeN.linkM.
type LinkStats struct {
	// The link is configured for both ends.
	Enabled bool `stat:"enabled" handover:"Enabled"`
	// The link works.
	Connected bool `stat:"connected" handover:"Connected"`
	// The largest fragment in bytes.
	MTU           uint32 `stat:"mtu" handover:"MTU"`
	TxDataPackets uint64 `stat:"tx_data_packets" handover:"TxDataPackets"`
	RxDataPackets uint64 `stat:"rx_data_packets" handover:"RxDataPackets"`
	TxDataBytes   uint64 `stat:"tx_data_bytes" handover:"TxDataBytes"`
	RxDataBytes   uint64 `stat:"rx_data_bytes" handover:"RxDataBytes"`
	TxPingPackets uint64 `stat:"tx_ping_packets" handover:"TxPingPackets"`
	RxPingPackets uint64 `stat:"rx_ping_packets" handover:"RxPingPackets"`
	TxPingBytes   uint64 `stat:"tx_ping_bytes" handover:"TxPingBytes"`
	RxPingBytes   uint64 `stat:"rx_ping_bytes" handover:"RxPingBytes"`
	TxPongPackets uint64 `stat:"tx_pong_packets" handover:"TxPongPackets"`
	RxPongPackets uint64 `stat:"rx_pong_packets" handover:"RxPongPackets"`
	TxPongBytes   uint64 `stat:"tx_pong_bytes" handover:"TxPongBytes"`
	RxPongBytes   uint64 `stat:"rx_pong_bytes" handover:"RxPongBytes"`
	// Those of PMTU are probes and answers on the way in, but only probes on the way out.
	TxPMTUPackets  uint64 `stat:"tx_pmtu_packets" handover:"TxPMTUPackets"`
	RxPMTUPackets  uint64 `stat:"rx_pmtu_packets" handover:"RxPMTUPackets"`
	TxPMTUBytes    uint64 `stat:"tx_pmtu_bytes" handover:"TxPMTUBytes"`
	RxPMTUBytes    uint64 `stat:"rx_pmtu_bytes" handover:"RxPMTUBytes"`
	TxTotalPackets uint64 `stat:"tx_total_packets" handover:"TxTotalPackets"`
	RxTotalPackets uint64 `stat:"rx_total_packets" handover:"RxTotalPackets"`
	TxTotalBytes   uint64 `stat:"tx_total_bytes" handover:"TxTotalBytes"`
	RxTotalBytes   uint64 `stat:"rx_total_bytes" handover:"RxTotalBytes"`
	// Datagrams that the kernel refused. Nothing is tried again, so retries are 0.
	TxTotalErrors uint64 `stat:"tx_total_errors" handover:"TxTotalErrors"`
	// The C daemon shows the retries of sending under this name.
	TxTotalRetries uint64 `stat:"rx_total_retries" handover:"TxTotalRetries"`
	TxPMTUErrors   uint32 `stat:"tx_pmtu_errors" handover:"TxPMTUErrors"`
	TxPMTURetries  uint32 `stat:"tx_pmtu_retries" handover:"TxPMTURetries"`
	TxPingErrors   uint32 `stat:"tx_ping_errors" handover:"TxPingErrors"`
	TxPingRetries  uint32 `stat:"tx_ping_retries" handover:"TxPingRetries"`
	TxPongErrors   uint32 `stat:"tx_pong_errors" handover:"TxPongErrors"`
	TxPongRetries  uint32 `stat:"tx_pong_retries" handover:"TxPongRetries"`
	TxDataErrors   uint32 `stat:"tx_data_errors" handover:"TxDataErrors"`
	TxDataRetries  uint32 `stat:"tx_data_retries" handover:"TxDataRetries"`
	// Latencies are microseconds.
	LatencyMin     uint32 `stat:"latency_min" handover:"LatencyMin"`
	LatencyMax     uint32 `stat:"latency_max" handover:"LatencyMax"`
	LatencyAve     uint32 `stat:"latency_ave" handover:"LatencyAve"`
	LatencySamples uint32 `stat:"latency_samples" handover:"LatencySamples"`
	// The beginning counts too, as with libknet.
	DownCount uint32 `stat:"down_count" handover:"DownCount"`
	UpCount   uint32 `stat:"up_count" handover:"UpCount"`
	// PingLoss is the percentage of the last 64 pings that were lost while the link was up. libknet does not have it.
	PingLoss uint32 `handover:"-"`
	// RoundTrip is that of the last few seconds, in microseconds. LatencyAve takes many minutes to follow a change.
	RoundTrip uint32 `handover:"-"`
}

func (s *LinkStats) reset() { *s = LinkStats{DownCount: s.DownCount, UpCount: s.UpCount} }

// counters returns the counters with what is kept elsewhere.
func (l *link) counters() LinkStats {
	s := l.stats
	s.Enabled, s.Connected, s.MTU = true, l.live.Up(), uint32(l.mtu.Payload())
	s.TxTotalPackets = s.TxDataPackets + s.TxPingPackets + s.TxPongPackets + s.TxPMTUPackets
	s.TxTotalBytes = s.TxDataBytes + s.TxPingBytes + s.TxPongBytes + s.TxPMTUBytes
	s.RxTotalPackets = s.RxDataPackets + s.RxPingPackets + s.RxPongPackets + s.RxPMTUPackets
	s.RxTotalBytes = s.RxDataBytes + s.RxPingBytes + s.RxPongBytes + s.RxPMTUBytes
	s.TxTotalErrors = uint64(s.TxDataErrors)
	s.PingLoss = uint32(l.live.Loss())
	s.RoundTrip = uint32(l.live.RoundTrip() / time.Microsecond)
	t := &l.live.Latency
	s.LatencyAve, s.LatencySamples = uint32(t.Average()/time.Microsecond), t.Samples
	if s.LatencyMin, s.LatencyMax = t.Min, t.Max; t.Samples == 0 {
		s.LatencyMin = math.MaxUint32
	}
	return s
}

// HandleStats are the counters of a handle. Times are nanoseconds. The tags are names below stats.knet.handle.
type HandleStats struct {
	// Messages that a configured compression has left as they were.
	TxUncompressedPackets     uint64 `stat:"tx_uncompressed_packets" handover:"TxUncompressedPackets"`
	TxCompressedPackets       uint64 `stat:"tx_compressed_packets" handover:"TxCompressedPackets"`
	TxCompressedOriginalBytes uint64 `stat:"tx_compressed_original_bytes" handover:"TxCompressedOriginalBytes"`
	TxCompressedSizeBytes     uint64 `stat:"tx_compressed_size_bytes" handover:"TxCompressedSizeBytes"`
	TxCompressTimeMin         uint64 `stat:"tx_compress_time_min" handover:"TxCompressTimeMin"`
	TxCompressTimeMax         uint64 `stat:"tx_compress_time_max" handover:"TxCompressTimeMax"`
	TxCompressTimeAve         uint64 `stat:"tx_compress_time_ave" handover:"TxCompressTimeAve"`
	RxCompressedPackets       uint64 `stat:"rx_compressed_packets" handover:"RxCompressedPackets"`
	RxCompressedOriginalBytes uint64 `stat:"rx_compressed_original_bytes" handover:"RxCompressedOriginalBytes"`
	RxCompressedSizeBytes     uint64 `stat:"rx_compressed_size_bytes" handover:"RxCompressedSizeBytes"`
	RxCompressTimeMin         uint64 `stat:"rx_compress_time_min" handover:"RxCompressTimeMin"`
	RxCompressTimeMax         uint64 `stat:"rx_compress_time_max" handover:"RxCompressTimeMax"`
	RxCompressTimeAve         uint64 `stat:"rx_compress_time_ave" handover:"RxCompressTimeAve"`
	TxCryptTimeMin            uint64 `stat:"tx_crypt_time_min" handover:"TxCryptTimeMin"`
	TxCryptTimeMax            uint64 `stat:"tx_crypt_time_max" handover:"TxCryptTimeMax"`
	TxCryptTimeAve            uint64 `stat:"tx_crypt_time_ave" handover:"TxCryptTimeAve"`
	TxCryptByteOverhead       uint64 `stat:"tx_crypt_byte_overhead" handover:"TxCryptByteOverhead"`
	TxCryptPackets            uint64 `stat:"tx_crypt_packets" handover:"TxCryptPackets"`
	RxCryptTimeMin            uint64 `stat:"rx_crypt_time_min" handover:"RxCryptTimeMin"`
	RxCryptTimeMax            uint64 `stat:"rx_crypt_time_max" handover:"RxCryptTimeMax"`
	RxCryptTimeAve            uint64 `stat:"rx_crypt_time_ave" handover:"RxCryptTimeAve"`
	RxCryptPackets            uint64 `stat:"rx_crypt_packets" handover:"RxCryptPackets"`
}

// counters are HandleStats as they are counted, and what only the log and tests know.
type counters struct {
	HandleStats `handover:"HandleStats"`
	txCompress  times  `handover:"txCompress"`
	rxCompress  times  `handover:"rxCompress"`
	txCrypt     times  `handover:"txCrypt"`
	rxCrypt     times  `handover:"rxCrypt"`
	refused     uint64 `handover:"refused"`    // messages that have no bytes or too many
	unreadable  uint64 `handover:"unreadable"` // datagrams that no key fits
	dropped     uint64 `handover:"dropped"`    // packets that make no sense
}

// Stats returns the counters of the handle.
func (h *Handle) Stats() HandleStats {
	s := h.stats.HandleStats
	s.TxCompressTimeMin, s.TxCompressTimeMax, s.TxCompressTimeAve = h.stats.txCompress.values()
	s.RxCompressTimeMin, s.RxCompressTimeMax, s.RxCompressTimeAve = h.stats.rxCompress.values()
	s.TxCryptTimeMin, s.TxCryptTimeMax, s.TxCryptTimeAve = h.stats.txCrypt.values()
	s.RxCryptTimeMin, s.RxCryptTimeMax, s.RxCryptTimeAve = h.stats.rxCrypt.values()
	return s
}

// Rejected returns the number of datagrams that were dropped because nobody of the cluster can have sent them.
func (h *Handle) Rejected() uint64 { return h.stats.unreadable + h.stats.dropped }

// ClearStats sets the counters of the handle and of all links to zero.
func (h *Handle) ClearStats() {
	h.stats = counters{}
	h.own.reset()
	for _, n := range h.hosts {
		n.touch() // after a live upgrade, the timeout depends on the latency
		for _, l := range n.links {
			if l != nil {
				l.stats = LinkStats{}
				l.live.Latency.Clear()
			}
		}
	}
}

// times are the extremes and the average of how long something takes.
type times struct {
	min   uint64 `handover:"min"`
	max   uint64 `handover:"max"`
	sum   uint64 `handover:"sum"`
	count uint64 `handover:"count"`
}

// add takes the time that n things took together.
func (t *times) add(d time.Duration, n int) {
	if n == 0 {
		return
	}
	each := uint64(d) / uint64(n)
	if t.count == 0 || each < t.min {
		t.min = each
	}
	t.max = max(t.max, each)
	t.sum += uint64(d)
	t.count += uint64(n)
}

// values returns what is told; before there is anything the least time is the largest number, as with libknet.
func (t *times) values() (least, most, average uint64) {
	if t.count == 0 {
		return math.MaxUint64, 0, 0
	}
	return t.min, t.max, t.sum / t.count
}
