# Alerts on the metrics of corosync-exporter(8). Name this file under rule_files in prometheus.yml.
# severity is critical where services are down or the next fault takes them down, and warning otherwise.
groups:
  - name: corosync
    rules:
      - alert: CorosyncExporterDown
        # Any target that had metrics of corosync within a day, whatever its job is called.
        expr: up == 0 and on (job, instance) last_over_time(corosync_up[1d])
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Nobody watches corosync on {{ $labels.instance }}
          description: >-
            Prometheus gets no answer from corosync-exporter. If the machine is up, run `systemctl status
            corosync-exporter` there, and see that a firewall lets Prometheus reach the port.

      - alert: CorosyncDown
        expr: corosync_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: corosync does not answer on {{ $labels.instance }}
          description: >-
            The node is not in the cluster, or the exporter may not ask. The page http://{{ $labels.instance }}/
            says which. See `systemctl status corosync` and the log of the daemon. After a planned stop, silence
            this alert.

      - alert: CorosyncQuorumLost
        expr: corosync_quorate == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: >-
            The cluster manager stops services on this node. `corosync-quorumtool` shows which nodes and votes are
            there. Bring back the missing nodes or their network. Lower the expected votes only if the missing
            nodes are surely off.

      - alert: CorosyncNodeMissing
        expr: corosync_node_member == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no contact with node {{ $labels.node }}"
          description: >-
            See whether {{ $labels.node }} runs, and `systemctl status corosync` there. If both run, look at the
            network between them with `corosync-cfgtool -n`. A node that is gone for good belongs out of the
            nodelist.

      - alert: CorosyncQuorumDeviceLost
        expr: corosync_qdevice_alive == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The quorum device of {{ $labels.instance }} is silent
          description: >-
            Its votes are missing when a node fails. See `corosync-qdevice-tool -s` on the node, and whether the
            host of corosync-qnetd can be reached.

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
            The nodes use another link now. If that one fails too, they lose each other. Check cable, switch and
            firewall of link {{ $labels.link }}; `corosync-cfgtool -n` shows its addresses.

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
            Link {{ $labels.link }} from {{ $labels.instance }} to {{ $labels.node }} loses
            {{ $value | humanizePercentage }} of its packets
          description: >-
            Lost packets delay the token, and in the end a healthy node is taken for dead. Look for errors with
            `ip -s link` on both nodes and on the switch, for a full network, and for an MTU that differs.

      - alert: CorosyncRingChangesOften
        expr: increase(corosync_totem_state_entered_total{state="operational"}[30m]) > 8
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} new rings in half an hour"
          description: >-
            Nodes come and go. All messages wait during each change. The log of the daemon names who was lost and
            who joined. Restarts of nodes are one cause, a bad link or a token timeout that is too short are others.

      - alert: CorosyncRetransmissions
        expr: >-
          rate(corosync_totem_retransmissions_total[5m])
          / ignoring (type) rate(corosync_totem_received_frames_total{type="messages"}[5m]) > 0.01
          and increase(corosync_totem_retransmissions_total[5m]) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sends {{ $value | humanizePercentage }} of the messages again"
          description: >-
            Another node loses them. If no link is lossy, its socket buffers overflow: see `nstat -az
            UdpRcvbufErrors` on the other nodes. A smaller window_size in corosync.conf relieves a slow node.

      - alert: CorosyncTokenSlow
        expr: >-
          corosync_totem_token_rotation_seconds > 0.5 * corosync_totem_token_timeout_seconds
          or max_over_time(corosync_totem_token_age_seconds[10m]) > 0.75 * corosync_totem_token_timeout_seconds
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The token of {{ $labels.instance }} was away for {{ $value | humanizeDuration }}
          description: >-
            That is near its timeout. Beyond it the ring is given up, and nodes may be fenced. See which node is
            busy or far away: corosync_totem_token_work_seconds and corosync_link_latency_seconds. If the network
            is that slow, raise token in corosync.conf.

      - alert: CorosyncNotScheduled
        expr: corosync_late_turn_delay_seconds and time() - corosync_late_turn_timestamp_seconds < 600
        labels:
          severity: warning
        annotations:
          summary: corosync on {{ $labels.instance }} did not run for {{ $value | humanizeDuration }}
          description: >-
            The machine gave it no processor time, so the other nodes were about to take it for dead. On a virtual
            machine look for snapshots, migrations and a host that is overcommitted; elsewhere for a missing
            real-time priority (`chrt -p $(pidof corosync)`) and for swapping.

      - alert: CorosyncUpgradePending
        expr: corosync_upgrade_pending == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: corosync on {{ $labels.instance }} does not run the installed version
          description: >-
            `corosync-status --check` shows why the last live upgrade failed. Fix the cause and run
            `corosync-cfgtool --replace` on that node, or restart corosync there during maintenance.
