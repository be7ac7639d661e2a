apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: drained-with-volumes}
description: A VM with a DataVolume and a second NIC gets a hot-plugged volume. Then its node is drained, and the first migration fails.
given:
  fixtures: [ovn/two-nodes, ovn/shared-claim]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, cdi, garbage-collector]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
timeline:
  - {at: 0s, cordon: node-b}
  - name: created
    at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Always
        dataVolumeTemplates: [{metadata: {name: root}, spec: {source: {blank: {}}, storage: {resources: {requests: {storage: 1Gi}}}}}]
        template:
          spec:
            evictionStrategy: LiveMigrate
            domain:
              devices: {disks: [{name: root}], interfaces: [{name: main, masquerade: {}}, {name: side, bridge: {}, macAddress: "02:00:00:00:00:01"}]}
              resources: {requests: {memory: 1Gi}}
            networks: [{name: main, pod: {}}, {name: side, multus: {networkName: side}}]
            volumes: [{name: root, dataVolume: {name: root}}]
  - {at: 30s, uncordon: node-b}
  - {name: added, at: 30s, virtAPI: {call: addvolume, vm: default/vm, options: {name: extra, disk: {disk: {bus: scsi}}, volumeSource: {persistentVolumeClaim: {claimName: extra}}}}}
  - {name: drained, at: 50s, drain: node-a}
  - {when: 'vmims().exists(m, m.status.phase == "Running")', failPod: {selector: "kubevirt.io=virt-launcher,kubevirt.io/migrationJobUID"}}
  # The real controller repeats an evacuation at the next event of the node, such as the heartbeat of a real virt-handler.
  - {at: 70s, patch: {kind: Node, name: node-a, merge: {metadata: {annotations: {heartbeat: "1"}}}}}
until: 3m
expect:
  - {name: plugged, eventually: 'vmi("default/vm").status.volumeStatus.exists(v, v.name == "extra" && v.phase == "Ready")', of: added, within: 19s, lasting: true}
  - {name: leaves, eventually: 'vmi("default/vm").status.nodeName == "node-b" && !has(vmi("default/vm").status.evacuationNodeName)', of: drained, within: 100s, lasting: true}
  - {name: empties-the-node, eventually: '!pods().exists(p, p.spec.?nodeName.orValue("") == "node-a")', of: drained, within: 2m, lasting: true}
  - {name: tries-twice, eventually: 'vmims().size() == 2', of: drained, within: 1m, lasting: true}
  - {name: keeps-its-attachment, never: 'pods().filter(p, p.metadata.name.startsWith("hp-volume-") && has(p.metadata.deletionTimestamp) && p.spec.nodeName == vmi("default/vm").status.nodeName).size() > 0'}
  - {name: keeps-running, eventually: 'vmi("default/vm").status.phase == "Running"', of: created, within: 30s, lasting: true}
