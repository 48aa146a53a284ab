<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="stonith-enabled" name="stonith-enabled" value="true"/>
      <nvpair id="stonith-timeout" name="stonith-timeout" value="180"/>
      <!-- sbd_test.go derives this value. -->
      <nvpair id="stonith-watchdog-timeout" name="stonith-watchdog-timeout" value="100"/>
      <nvpair id="load-threshold" name="load-threshold" value="2000%"/>
    </cluster_property_set>
  </crm_config>
  <nodes>
    <node id="1" uname="node1"/>
    <node id="2" uname="node2"/>
    <node id="3" uname="node3"/>
  </nodes>
  <resources>
    <primitive id="exclusive" class="ocf" provider="pacemaker" type="Dummy">
      <instance_attributes id="exclusive-parameters">
        <nvpair id="exclusive-state" name="state" value="/host/running"/>
      </instance_attributes>
    </primitive>
  </resources>
  <constraints>
    <rsc_location id="preferred" rsc="exclusive" node="node3" score="100"/>
  </constraints>
  <op_defaults>
    <meta_attributes id="op-defaults">
      <nvpair id="op-timeout" name="timeout" value="240s"/>
    </meta_attributes>
  </op_defaults>
</configuration>
