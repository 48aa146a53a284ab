package disclose

// kind says how much of a value is harmless.
type kind int

const (
	unknown kind = iota
	secret       // only the name of the key
	scalar       // numbers, or one of the keywords
	word         // a name, an address or a path
	message      // written by the daemon
)

const keywords = `yes no on off true false none auto max knet udp udpu udpb iba sctp ipv4 ipv6 ipv6-4 ipv4-6 passive active rr
	aes\d+ aes-\d+-cbc 3des md5 sha\d+ nss openssl gcrypt zlib lz4 lz4hc lzo2 lzma bzip2 zstd cs\d af\d\d ef native shm socket
	lowest highest ffsplit lms required sync hires trace emerg alert crit err error warning notice info debug daemon local\d
	watchdog reboot shutdown quit stopped running failed joined left`

const loggers = `logging(\.logger_subsys(\.\w+)?|\.logging_daemon(\.\w+){0,2})?`

// sections are those that corosync.conf may have.
const sections = `totem(\.interface(\.member)?)? nodelist(\.node)? quorum(\.device(\.net|\.heuristics)?)? system uidgid service
	logging(\.logger_subsys|\.logging_daemon)? resources(\.(system|process)(\.memory_used|\.load_15min)?)? nozzle qb amf aisexec`

// allowlist has the keys of corosync.conf and cmap. Each path and each name is a regular expression. The numbers and names
// that cmap adds to repeated sections are optional.
var allowlist = []struct {
	kind        kind
	path, names string
}{
	{secret, `totem`, `key`},
	{word, `totem`, `cluster_name cluster_uuid keyfile`},
	{word, `totem`, `config_revision`},
	{scalar, `totem`, `version config_version transport ip_version ip_dscp link_mode crypto_(cipher|hash|model|type) secauth
		token token_(coefficient|warning|retransmit|retransmits_before_loss_const) hold join send_join consensus merge
		silence_timeout quarantine (fail_recv|seqno_unchanged|miss_count)_const heartbeat_failures_allowed max_network_delay
		window_size max_messages netmtu clear_node_high_bit block_unlisted_ips cancel_token_hold_on_retransmit udp_segmentation token_shortcuts
		knet_(relay|pmtud_interval|mtu) knet_compression_(model|threshold|level) crash_notification downcheck nodeid threads vsftype rrp_mode
		rrp_(token_expired|problem_count|autorecovery_check)_timeout rrp_problem_count_(mcast_)?threshold`},
	{word, `totem\.interface(\.\d+)?`, `bindnetaddr mcastaddr member\.(memberaddr|\d+)`},
	{scalar, `totem\.interface(\.\d+)?`, `linknumber ringnumber broadcast mcastport ttl knet_(link_priority|pong_count|transport)
		knet_ping_(interval|timeout|precision)`},
	{scalar, `nodelist`, `local_node_pos`},
	{word, `nodelist\.node(\.\d+)?`, `name ring\d_addr pending site`},
	{scalar, `nodelist\.node(\.\d+)?`, `nodeid quorum_votes`},
	{word, `quorum`, `provider device\.(model|site|witness|former_nodes) device\.net\.host`},
	{scalar, `quorum`, `provider_timeout expected_votes(_tracking)? two_node (cancel_)?wait_for_all last_man_standing(_window)?
		auto_tie_breaker(_node)? allow_downscale allow_split_services votes leaving_timeout`},
	{scalar, `quorum\.device`, `timeout sync_timeout votes master_wins`},
	{scalar, `quorum\.device\.net`, `tls port algorithm tie_breaker connect_timeout force_ip_version keep_active_partition_tie_breaker`},
	{scalar, `quorum\.device\.heuristics`, `mode timeout sync_timeout interval`},
	{secret, `quorum\.device\.heuristics`, `exec_\w+`},
	{word, `nozzle`, `name ipaddr macaddr`},
	{scalar, `nozzle`, `ipprefix`},
	{word, `system`, `state_dir`},
	{scalar, `system`, `qb_ipc_type sched_rr priority move_to_root_cgroup allow_knet_handle_fallback`},
	{word, `resources`, `watchdog_device`},
	{scalar, `resources`, `watchdog_timeout`},
	{scalar, `resources\.(system|process)(\.[\w:-]+)?`, `poll_period max recovery current last_updated state`},
	{word, loggers, `logfile subsys name`},
	{scalar, loggers, `to_(stderr|syslog|logfile) (logfile|syslog)_priority syslog_facility debug timestamp fileline function_name blackbox`},
	{word, `uidgid`, `uid gid`},
	{scalar, `uidgid(\.config)?(\.read_only)?`, `[ug]id\.\d+`},
	{word, `service(\.[\w-]+)?`, `name program`},
	{scalar, `service(\.[\w-]+)?`, `ver durable quota`},

	{scalar, `cluster\.cman`, `cluster_id expected_votes two_node quorum_dev_poll`},
	{word, `cluster\.quorumd`, `device label`},
	{scalar, `cluster\.quorumd(\.heuristic(:\d+)?)?`, `interval tko votes min_score score master_wins`},
	{secret, `cluster\.quorumd\.heuristic(:\d+)?`, `program`},

	{scalar, `cfg`, `shutdown_timeout`},
	{scalar, `config`, `(totemconfig_)?reload_in_progress reload_status`},
	{message, `config`, `reload_error_message`},
	{secret, `config`, `reload_warnings check_(obstacles|notes|refusal|crypto)`}, // they may quote the file
	{message, `internal_configuration|runtime\.(config|services|totem)`, `.+`},   // no client can write these
	{message, `runtime\.components`, `result [\w-]+\.(state|program|version|pid|restarts|problem|unloading)`},
	{message, `runtime\.replace`, `status services pending config_status`},
	{message, `runtime`, `findings\.[a-z-]+ members\.\d+\.ip`},
	{scalar, `runtime\.replace`, `program force check_config`},
	{scalar, `runtime\.members\.\d+`, `status join_count config_version`},
	{scalar, `runtime`, `force_gather votequorum\.[a-z_]+ mutes\.[a-z-]+(\.\d+)? blackbox\.dump_(state|flight_data) cman\.device\.votes`},
	{word, `runtime`, `components\.command cman\.device\.name`},
}
