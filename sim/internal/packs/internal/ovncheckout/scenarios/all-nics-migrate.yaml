apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: all-nics-migrate}
description: A VM with two ports is migrated. Both must be allowed on both nodes, and end on the target.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, kube-ovn-cni, ovn, virt-controller, virt-handler]
  objects:
    - apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {namespace: default, name: side}
      spec: {config: '{"cniVersion":"0.3.1","type":"kube-ovn","provider":"side.default.ovn"}'}
    - {apiVersion: kubeovn.io/v1, kind: Subnet, metadata: {name: side}, spec: {cidrBlock: 10.77.0.0/24, provider: side.default.ovn}}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Always
        template:
          spec:
            domain:
              devices: {interfaces: [{name: default, masquerade: {}}, {name: side, bridge: {}}]}
              resources: {requests: {memory: 1Gi}}
            networks: [{name: default, pod: {}}, {name: side, multus: {networkName: side}}]
  - name: migrate
    at: 30s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: migration}, spec: {vmiName: vm}}
until: 100s
expect:
  - {name: first-port, eventually: 'port("vm.default").options["requested-chassis"] in ["node-a,node-b", "node-b,node-a"]', within: 5s, of: migrate}
  - {name: second-port, eventually: 'port("vm.default.side.default.ovn").options["requested-chassis"] in ["node-a,node-b", "node-b,node-a"]', within: 5s, of: migrate}
  - name: second-port-moves
    eventually: vmim("default/migration").status.phase == "Succeeded" && port("vm.default.side.default.ovn").chassis == vmi("default/vm").status.nodeName
    within: 60s
    of: migrate
    lasting: true
