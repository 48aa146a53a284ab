<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="stonith-enabled" name="stonith-enabled" value="true"/>
      <nvpair id="stonith-timeout" name="stonith-timeout" value="180"/>
      <nvpair id="no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      <!-- Emulated guests are always busy, which would make Pacemaker postpone actions. -->
      <nvpair id="load-threshold" name="load-threshold" value="2000%"/>
    </cluster_property_set>
  </crm_config>
  <nodes>
    <node id="1" uname="node1"/>
    <node id="2" uname="node2"/>
    <node id="3" uname="node3"/>
  </nodes>
  <resources>
    <primitive id="sbd" class="stonith" type="external/sbd">
      <instance_attributes id="sbd-parameters">
        <nvpair id="sbd-hosts" name="pcmk_host_list" value="node1 node2 node3"/>
      </instance_attributes>
    </primitive>
    <clone id="locking">
      <meta_attributes id="locking-meta">
        <nvpair id="locking-interleave" name="interleave" value="true"/>
      </meta_attributes>
      <primitive id="dlm" class="ocf" provider="pacemaker" type="controld">
        <operations>
          <op id="dlm-monitor" name="monitor" interval="60s" on-fail="fence"/>
        </operations>
      </primitive>
    </clone>
    <clone id="mounts">
      <meta_attributes id="mounts-meta">
        <nvpair id="mounts-interleave" name="interleave" value="true"/>
        <!-- The test starts the mounts after mkfs.ocfs2, which needs a running DLM. -->
        <nvpair id="mounts-role" name="target-role" value="Stopped"/>
      </meta_attributes>
      <group id="filesystems">
        <primitive id="gfs2" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="gfs2-parameters">
            <nvpair id="gfs2-device" name="device" value="/dev/vdb"/>
            <nvpair id="gfs2-directory" name="directory" value="/mnt/gfs2"/>
            <nvpair id="gfs2-fstype" name="fstype" value="gfs2"/>
          </instance_attributes>
          <operations>
            <op id="gfs2-monitor" name="monitor" interval="60s" on-fail="fence"/>
          </operations>
        </primitive>
        <primitive id="ocfs2" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="ocfs2-parameters">
            <nvpair id="ocfs2-device" name="device" value="/dev/vdc"/>
            <nvpair id="ocfs2-directory" name="directory" value="/mnt/ocfs2"/>
            <nvpair id="ocfs2-fstype" name="fstype" value="ocfs2"/>
          </instance_attributes>
          <operations>
            <op id="ocfs2-monitor" name="monitor" interval="60s" on-fail="fence"/>
          </operations>
        </primitive>
      </group>
    </clone>
  </resources>
  <constraints>
    <rsc_location id="sbd-on-node1" rsc="sbd" node="node1" score="100"/>
    <rsc_order id="mounts-after-locking" first="locking" then="mounts"/>
    <rsc_colocation id="mounts-with-locking" rsc="mounts" with-rsc="locking" score="INFINITY"/>
  </constraints>
  <op_defaults>
    <meta_attributes id="op-defaults">
      <nvpair id="op-timeout" name="timeout" value="240s"/>
    </meta_attributes>
  </op_defaults>
</configuration>
