apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: ip-outlives-vm}
description: A VM is created and deleted while the controller's watch of IP objects stalls. The VM's IP object must still be deleted.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, kube-ovn-cni, ovn, virt-controller, virt-handler]
controllers: [{name: operator, type: tree}]
informerDelays:
  - {process: operator, kind: IP, hold: {from: 19s, until: 70s}}
timeline:
  - at: 20s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - name: remove
    when: vm("default/vm").status.printableStatus == "Running"
    after: 10s
    delete: {kind: VirtualMachine.kubevirt.io, name: default/vm}
until: 3m
expect:
  - {name: address-released, eventually: '!ips().exists(i, i.metadata.name == "vm.default")', of: remove, within: 2m, lasting: true}
