# Alerts on the metrics of corosync-exporter(8). Name this file under rule_files in prometheus.yml.
# severity is critical where services are down or the next fault takes them down, and warning otherwise.
# A node that its peers saw stop cleanly (corosync_node_stopped) raises only CorosyncNodeStopped, after an hour.
groups:
  - name: corosync
    rules:
      - alert: CorosyncExporterDown
        # Any target that had metrics of corosync within a day, whatever its job is called.
        expr: >-
          up == 0 and on (job, instance) last_over_time(corosync_up[1d])
          unless on (job, instance)
          (last_over_time(corosync_node_local[1d]) == 1 and on (job, node) corosync_node_stopped == 1)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: corosync-exporter on {{ $labels.instance }} is unreachable
          description: >-
            Prometheus cannot scrape the exporter, so this node is not monitored. If the machine is up, run
            `systemctl status corosync-exporter` there and check that the firewall allows access to the port.

      - alert: CorosyncDown
        expr: >-
          corosync_up == 0
          unless on (job, instance)
          (last_over_time(corosync_node_local[1d]) == 1 and on (job, node) corosync_node_stopped == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: corosync on {{ $labels.instance }} is not responding
          description: >-
            The daemon is down or stalled, or it denies the exporter access; http://{{ $labels.instance }}/ shows
            the error. Check `systemctl status corosync` and the corosync log.

      - alert: CorosyncQuorumLost
        expr: corosync_quorate == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: >-
            The cluster manager stops resources on this node. `corosync-quorumtool` shows the remaining members and
            votes. Restore the missing nodes or their network. Lower the expected votes only if the missing nodes
            are known to be powered off; otherwise you risk split brain.

      - alert: CorosyncNodeMissing
        expr: corosync_node_member == 0 unless on (job, node) corosync_node_stopped == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.node }} is missing from the membership of {{ $labels.instance }}
          description: >-
            `corosyncctl incidents` shows why it left. Check that {{ $labels.node }} is up, and run
            `corosyncctl status --check` there. Remove a decommissioned node from the nodelist.

      - alert: CorosyncNodeStopped
        expr: max by (job, node) (corosync_node_stopped) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} was stopped over an hour ago
          description: >-
            The cluster tolerates fewer failures meanwhile. Start corosync there when the maintenance is over, or
            remove the node from the nodelist.

      - alert: CorosyncQuorumDeviceLost
        # corosync-qdevice stays alive when it loses corosync-qnetd, but stops voting.
        expr: corosync_qdevice_alive == 0 or corosync_qdevice_votes == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The quorum device of {{ $labels.instance }} is not voting
          description: >-
            Its votes are unavailable if a node fails. Run `corosync-qdevice-tool -s` on the node, and check that
            corosync-qnetd is running and reachable.

      - alert: CorosyncLinkDown
        # A node that is away has no links, which is another alert.
        expr: >-
          corosync_link_connected == 0 and corosync_link_enabled == 1
          and on (job, instance, node) corosync_node_member == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Link {{ $labels.link }} from {{ $labels.instance }} to {{ $labels.node }} is down
          description: >-
            Traffic uses another link. If that link also fails, the nodes may be partitioned. Check the cabling,
            switch and firewall of link {{ $labels.link }}; `corosync-cfgtool -n` shows its addresses.

      - alert: CorosyncLinkLossy
        # Pings without a pong.
        expr: >-
          1 - rate(corosync_link_received_packets_total{type="pong"}[5m])
          / ignoring (type) rate(corosync_link_sent_packets_total{type="ping"}[5m]) > 0.02
          and corosync_link_connected == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Link {{ $labels.link }} from {{ $labels.instance }} to {{ $labels.node }} has
            {{ $value | humanizePercentage }} packet loss
          description: >-
            Packet loss delays the token and can get a healthy node declared failed. Check the error counters on
            both nodes (`ip -s link`) and on the switch, and look for congestion and MTU mismatches.

      - alert: CorosyncRingChangesOften
        # The C daemon cannot tell planned changes apart, so all its rings count.
        expr: >-
          increase(corosync_unplanned_membership_changes_total[30m]) > 3
          or increase(corosync_totem_state_entered_total{state="operational"}[30m]) > 8
          unless on (job, instance) last_over_time(corosync_unplanned_membership_changes_total[30m])
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value | humanize }} membership changes in 30 minutes"
          description: >-
            The membership is flapping, and each change pauses message delivery. `corosyncctl incidents` shows
            the causes. Typical ones are a faulty link, a paused host and a token timeout that is too short.

      - alert: CorosyncNodeStallsRing
        expr: max by (job, node) (increase(corosync_node_stalls_total[10m])) >= 3
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} repeatedly stalls the ring
          description: >-
            Its pauses or outages are too short for an eviction, but delay all clients. `corosyncctl status --check`
            shows which it is. Look for VM snapshots, swapping or a flapping link on {{ $labels.node }}.

      - alert: CorosyncNetworkStallsRing
        expr: max by (job) (increase(corosync_network_stalls_total[10m])) >= 3
        labels:
          severity: warning
        annotations:
          summary: Outages between the nodes of {{ $labels.job }} repeatedly stall the ring
          description: >-
            The evidence singles out no node. Check the switches and both ends of the links, and add an independent link.

      - alert: CorosyncRetransmissions
        expr: >-
          rate(corosync_totem_retransmissions_total[5m])
          / ignoring (type) rate(corosync_totem_received_frames_total{type="messages"}[5m]) > 0.01
          and increase(corosync_totem_retransmissions_total[5m]) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} retransmits {{ $value | humanizePercentage }} of the messages"
          description: >-
            Another node is losing messages. If no link shows packet loss, its socket buffers are overflowing: check
            `nstat -az UdpRcvbufErrors` on the other nodes. A smaller window_size in corosync.conf relieves a slow
            node.

      - alert: CorosyncTokenSlow
        expr: >-
          corosync_totem_token_rotation_seconds > 0.5 * corosync_totem_token_timeout_seconds
          or max_over_time(corosync_totem_token_age_seconds[10m]) > 0.75 * corosync_totem_token_timeout_seconds
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Token rotation on {{ $labels.instance }} took {{ $value | humanizeDuration }}
          description: >-
            This is close to the token timeout, after which the membership is re-formed and nodes may be fenced.
            Find the overloaded or distant node with corosync_totem_token_work_seconds and
            corosync_link_latency_seconds. If the latency is expected, raise token, but first check the new file with
            `corosync -t -c FILE`: under sbd or Proxmox VE, too high a value lets one failure reset all nodes.

      - alert: CorosyncNotScheduled
        expr: corosync_late_turn_delay_seconds and time() - corosync_late_turn_timestamp_seconds < 600
        labels:
          severity: warning
        annotations:
          summary: corosync on {{ $labels.instance }} was not scheduled for {{ $value | humanizeDuration }}
          description: >-
            The daemon got no CPU time and risked being declared failed by the other nodes. On a virtual machine,
            check for snapshots, live migrations and an overcommitted host. Otherwise check the real-time priority
            (`chrt -p $(pidof corosync)`) and swapping.

      - alert: CorosyncUpgradePending
        expr: corosync_upgrade_pending == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: corosync on {{ $labels.instance }} does not run the installed version
          description: >-
            `corosyncctl status --check` shows why the last live upgrade failed. Fix the cause and run
            `corosync-cfgtool --replace` on that node, or restart corosync there during maintenance, if
            `corosyncctl ok-to-stop` agrees.

      - alert: CorosyncServiceFailed
        expr: corosync_service_state{state="failed"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: service {{ $labels.service }} on {{ $labels.instance }} cannot start, or keeps exiting
          description: >-
            `corosyncctl status --check` shows how it has failed, and the corosync log has its standard error.
            `corosync-cfgtool --replace NAME FILE` runs another executable.

      - alert: CorosyncServiceUnavailable
        expr: sum without (state) (corosync_service_state{state=~"starting|waiting|fencing|hung"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: service {{ $labels.service }} on {{ $labels.instance }} is not serving requests
          description: >-
            It waits for quorum, for a node with a later state or for fencing, or it hangs.
            `corosyncctl status --check` shows the cause and the remedy.

      - alert: CorosyncServiceQuota
        expr: >-
          max by (job, service) (corosync_service_used_bytes / corosync_service_quota_bytes) >= 0.8
          or max by (job, service) (corosync_service_keys / corosync_service_key_limit) >= 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: service {{ $labels.service }} has used {{ $value | humanizePercentage }} of its quota
          description: >-
            At the quota it refuses to grow. Delete keys, or raise `quota` in its section of corosync.conf.
            `corosyncctl kv status` shows the usage.

      - alert: CorosyncServiceDiskLow
        expr: corosync_service_disk_free_bytes < clamp_min(corosync_service_used_bytes / 4, 16 * 1024 * 1024)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: the disk of service {{ $labels.service }} on {{ $labels.instance }} is nearly full
          description: >-
            Once half of the disks are full, puts are refused. Free space in the file system of the state directory, or delete keys.

      - alert: CorosyncServiceDiskFull
        expr: corosync_service_disk_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: the disk of service {{ $labels.service }} on {{ $labels.instance }} is full
          description: >-
            Unless most nodes have space, puts are refused. Reads, deletions and backups work. Free space in the file system of the state
            directory, or delete keys.

      - alert: CorosyncReplicasDiffer
        expr: max by (job, service) (corosync_service_differing_replicas) > 0
        labels:
          severity: critical
        annotations:
          summary: the replicas of service {{ $labels.service }} differ
          description: >-
            The service is not deterministic, or memory is damaged. `corosyncctl status --check` names the
            nodes and the remedy.
