apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: volume-plugged-through-virt-api}
description: A running VM gets a DataVolume that is still being imported, and loses it again.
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
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - at: 29s
    apply: {apiVersion: cdi.kubevirt.io/v1beta1, kind: DataVolume, metadata: {namespace: default, name: data}, spec: {source: {blank: {}}, storage: {resources: {requests: {storage: 1Gi}}}}}
  - {name: added, at: 30s, virtAPI: {call: addvolume, vm: default/vm, options: {name: data, disk: {disk: {bus: scsi}}, volumeSource: {dataVolume: {name: data}}}}}
  - {name: removed, at: 70s, virtAPI: {call: removevolume, vm: default/vm, options: {name: data}}}
until: 2m
expect:
  - {name: plugged, eventually: 'vmi("default/vm").status.volumeStatus.exists(v, v.name == "data" && v.phase == "Ready")', of: added, within: 35s}
  - {name: in-the-template, eventually: 'vm("default/vm").spec.template.spec.volumes[0].dataVolume.hotpluggable', of: added, within: 5s}
  - {name: waits-for-the-import, never: 'pods().size() > 1 && datavolume("default/data").status.phase != "Succeeded"'}
  - {name: unplugged, eventually: 'vmi("default/vm").status.?volumeStatus.orValue([]).size() == 0 && pods().size() == 1', of: removed, within: 30s, lasting: true}
