package stats

// KnetLink holds the counters of one link to one node. Latencies are in microseconds.
//
// Deprecated: Pass the statistics of package knet to [Out.Fields].
type KnetLink struct {
	Enabled        bool   `stat:"enabled"`
	Connected      bool   `stat:"connected"`
	MTU            uint32 `stat:"mtu"`
	TxDataPackets  uint64 `stat:"tx_data_packets"`
	RxDataPackets  uint64 `stat:"rx_data_packets"`
	TxDataBytes    uint64 `stat:"tx_data_bytes"`
	RxDataBytes    uint64 `stat:"rx_data_bytes"`
	TxPingPackets  uint64 `stat:"tx_ping_packets"`
	RxPingPackets  uint64 `stat:"rx_ping_packets"`
	TxPingBytes    uint64 `stat:"tx_ping_bytes"`
	RxPingBytes    uint64 `stat:"rx_ping_bytes"`
	TxPongPackets  uint64 `stat:"tx_pong_packets"`
	RxPongPackets  uint64 `stat:"rx_pong_packets"`
	TxPongBytes    uint64 `stat:"tx_pong_bytes"`
	RxPongBytes    uint64 `stat:"rx_pong_bytes"`
	TxPMTUPackets  uint64 `stat:"tx_pmtu_packets"`
	RxPMTUPackets  uint64 `stat:"rx_pmtu_packets"`
	TxPMTUBytes    uint64 `stat:"tx_pmtu_bytes"`
	RxPMTUBytes    uint64 `stat:"rx_pmtu_bytes"`
	TxTotalPackets uint64 `stat:"tx_total_packets"`
	RxTotalPackets uint64 `stat:"rx_total_packets"`
	TxTotalBytes   uint64 `stat:"tx_total_bytes"`
	RxTotalBytes   uint64 `stat:"rx_total_bytes"`
	TxTotalErrors  uint64 `stat:"tx_total_errors"`
	TxTotalRetries uint64 `stat:"rx_total_retries"`
	TxPMTUErrors   uint32 `stat:"tx_pmtu_errors"`
	TxPMTURetries  uint32 `stat:"tx_pmtu_retries"`
	TxPingErrors   uint32 `stat:"tx_ping_errors"`
	TxPingRetries  uint32 `stat:"tx_ping_retries"`
	TxPongErrors   uint32 `stat:"tx_pong_errors"`
	TxPongRetries  uint32 `stat:"tx_pong_retries"`
	TxDataErrors   uint32 `stat:"tx_data_errors"`
	TxDataRetries  uint32 `stat:"tx_data_retries"`
	LatencyMin     uint32 `stat:"latency_min"`
	LatencyMax     uint32 `stat:"latency_max"`
	LatencyAve     uint32 `stat:"latency_ave"`
	LatencySamples uint32 `stat:"latency_samples"`
	DownCount      uint32 `stat:"down_count"`
	UpCount        uint32 `stat:"up_count"`
}

// Emit emits the counters. The caller has selected the prefix "nodeN.linkM." with [Out.Under].
func (k *KnetLink) Emit(o *Out) { o.Fields(k) }

// KnetHandle holds the counters of the whole transport. Times are in nanoseconds.
//
// Deprecated: Pass the statistics of package knet to [Out.Fields].
type KnetHandle struct {
	TxUncompressedPackets     uint64 `stat:"tx_uncompressed_packets"`
	TxCompressedPackets       uint64 `stat:"tx_compressed_packets"`
	TxCompressedOriginalBytes uint64 `stat:"tx_compressed_original_bytes"`
	TxCompressedSizeBytes     uint64 `stat:"tx_compressed_size_bytes"`
	TxCompressTimeMin         uint64 `stat:"tx_compress_time_min"`
	TxCompressTimeMax         uint64 `stat:"tx_compress_time_max"`
	TxCompressTimeAve         uint64 `stat:"tx_compress_time_ave"`
	RxCompressedPackets       uint64 `stat:"rx_compressed_packets"`
	RxCompressedOriginalBytes uint64 `stat:"rx_compressed_original_bytes"`
	RxCompressedSizeBytes     uint64 `stat:"rx_compressed_size_bytes"`
	RxCompressTimeMin         uint64 `stat:"rx_compress_time_min"`
	RxCompressTimeMax         uint64 `stat:"rx_compress_time_max"`
	RxCompressTimeAve         uint64 `stat:"rx_compress_time_ave"`
	TxCryptTimeMin            uint64 `stat:"tx_crypt_time_min"`
	TxCryptTimeMax            uint64 `stat:"tx_crypt_time_max"`
	TxCryptTimeAve            uint64 `stat:"tx_crypt_time_ave"`
	TxCryptByteOverhead       uint64 `stat:"tx_crypt_byte_overhead"`
	TxCryptPackets            uint64 `stat:"tx_crypt_packets"`
	RxCryptTimeMin            uint64 `stat:"rx_crypt_time_min"`
	RxCryptTimeMax            uint64 `stat:"rx_crypt_time_max"`
	RxCryptTimeAve            uint64 `stat:"rx_crypt_time_ave"`
	RxCryptPackets            uint64 `stat:"rx_crypt_packets"`
}

// Emit emits the counters. The caller has selected the prefix "handle." with [Out.Under].
func (k *KnetHandle) Emit(o *Out) { o.Fields(k) }
