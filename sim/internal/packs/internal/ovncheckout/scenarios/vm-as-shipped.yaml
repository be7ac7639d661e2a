apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-as-shipped}
description: >
  A VM with a DataVolume and a second NIC starts and gets a volume through addvolume. Then its node is drained.
  The VM must migrate with both volumes, and both of its ports must follow it.
given:
  fixtures: [ovn/two-nodes, ovn/shared-claim]
  fakes: [scheduler, kubelet, garbage-collector, kube-ovn-cni, ovn, virt-controller, virt-handler, cdi]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
  objects:
    - apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {namespace: default, name: side}
      spec: {config: '{"cniVersion":"0.3.1","type":"kube-ovn","provider":"side.default.ovn"}'}
    - {apiVersion: kubeovn.io/v1, kind: Subnet, metadata: {name: side}, spec: {cidrBlock: 10.77.0.0/24, provider: side.default.ovn}}
controllers: [{name: operator, type: tree}]
timeline:
  - name: created
    at: 1s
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
              devices: {disks: [{name: root}], interfaces: [{name: default, masquerade: {}}, {name: side, bridge: {}}]}
              resources: {requests: {memory: 1Gi}}
            networks: [{name: default, pod: {}}, {name: side, multus: {networkName: side}}]
            volumes: [{name: root, dataVolume: {name: root}}]
  - name: added
    when: vmi("default/vm").status.phase == "Running"
    after: 5s
    virtAPI:
      call: addvolume
      vm: default/vm
      options: {name: extra, disk: {disk: {bus: scsi}}, volumeSource: {persistentVolumeClaim: {claimName: extra}}}
  - {name: drained, once: added, after: 15s, drain: node-a}
until: 2m
expect:
  - {name: imported, eventually: 'datavolume("default/root").status.phase == "Succeeded"', of: created, within: 30s}
  - {name: keeps-running, eventually: 'vmi("default/vm").status.phase == "Running"', of: created, within: 40s, lasting: true}
  - name: has-both-ports
    eventually: '"vm.default" in logicalswitch("ovn-default").ports && "vm.default.side.default.ovn" in logicalswitch("side").ports'
    of: created
    within: 40s
    lasting: true
  - name: plugged
    eventually: vmi("default/vm").status.volumeStatus.exists(v, v.name == "extra" && v.phase == "Ready")
    of: added
    within: 15s
    lasting: true
  # Faults can stop the migration inside KubeVirt, so a search skips the checks of its progress.
  - {name: evacuates, skipInSearch: true, eventually: 'vmims().size() == 1', of: drained, within: 5s, lasting: true}
  - name: set-up
    skipInSearch: true
    eventually: '["vm.default", "vm.default.side.default.ovn"].all(p, port(p).options["requested-chassis"] == "node-a,node-b")'
    of: drained
    within: 5s
  - name: succeeds
    skipInSearch: true
    eventually: vmims().exists(m, m.status.phase == "Succeeded") && vmi("default/vm").status.nodeName == "node-b"
    of: drained
    within: 1m
    lasting: true
  - name: ports-follow
    eventually: '["vm.default", "vm.default.side.default.ovn"].all(p, port(p).chassis == vmi("default/vm").status.nodeName)'
    of: drained
    within: 1m
    lasting: true
  - {name: empties-the-node, skipInSearch: true, eventually: '!pods().exists(p, p.spec.?nodeName.orValue("") == "node-a")', of: drained, within: 1m, lasting: true}
