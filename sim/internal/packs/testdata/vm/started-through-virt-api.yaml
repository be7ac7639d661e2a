apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: started-through-virt-api}
description: A VM with the strategy Manual is started during the import of its disk, restarted, and stopped.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, cdi]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
timeline:
  - at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Manual
        dataVolumeTemplates: [{metadata: {name: root}, spec: {source: {blank: {}}, storage: {resources: {requests: {storage: 1Gi}}}}}]
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, dataVolume: {name: root}}]}}
  - {name: started, at: 12s, virtAPI: {call: start, vm: default/vm}}
  - {name: restarted, at: 40s, virtAPI: {call: restart, vm: default/vm}}
  - {name: stopped, at: 80s, virtAPI: {call: stop, vm: default/vm}}
until: 2m
expect:
  - {name: runs, eventually: 'vm("default/vm").status.printableStatus == "Running"', of: started, within: 25s}
  - name: runs-anew
    eventually: vm("default/vm").status.printableStatus == "Running" && vmi("default/vm").metadata.creationTimestamp >= "2030-01-01T00:00:40Z"
    of: restarted
    within: 35s
  - {name: stops, eventually: 'vm("default/vm").status.printableStatus == "Stopped" && vmis().size() == 0', of: stopped, within: 35s, lasting: true}
