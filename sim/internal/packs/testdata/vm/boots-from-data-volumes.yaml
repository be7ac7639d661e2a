apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: boots-from-data-volumes}
description: One VM creates its DataVolume. Another names one whose import fails until the scenario repairs it.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, cdi]
  settings: {kubevirt.flavour: stock, kubevirt.version: head, cdi.importTime: 20s}
timeline:
  - name: created
    at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: owner}
      spec:
        runStrategy: Always
        dataVolumeTemplates: [{metadata: {name: root}, spec: {source: {blank: {}}, storage: {resources: {requests: {storage: 1Gi}}}}}]
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, dataVolume: {name: root}}]}}
  - at: 10s
    apply:
      apiVersion: cdi.kubevirt.io/v1beta1
      kind: DataVolume
      metadata: {namespace: default, name: image, annotations: {vmreplay/import: fail}}
      spec: {source: {http: {url: "https://images.example/disk.img"}}, storage: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
  - at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: user}
      spec:
        runStrategy: Always
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, dataVolume: {name: image}}]}}
  - {name: repaired, at: 50s, patch: {kind: DataVolume, name: default/image, merge: {metadata: {annotations: {vmreplay/import: null}}}}}
until: 2m
expect:
  - {name: provisions, eventually: 'vm("default/owner").status.printableStatus == "Provisioning" && datavolume("default/root").status.phase == "ImportInProgress"', of: created, within: 10s}
  - {name: waits-for-its-import, never: 'vmi("default/owner") != null && datavolume("default/root").?status.?phase.orValue("") != "Succeeded"'}
  - {name: boots, eventually: 'vm("default/owner").status.printableStatus == "Running"', of: created, within: 40s, lasting: true}
  - {name: can-migrate, eventually: 'vmi("default/owner").status.conditions.filter(c, c.type in ["LiveMigratable", "DataVolumesReady"] && c.status == "True").size() == 2', of: created, within: 40s}
  - {name: has-the-modes, eventually: 'persistentvolumeclaim("default/image").spec.accessModes == ["ReadWriteOnce"] && persistentvolumeclaim("default/image").spec.volumeMode == "Block"', within: 20s}
  - {name: reports-the-error, eventually: 'vm("default/user").status.printableStatus == "DataVolumeError"', of: created, within: 30s}
  - {name: no-early-launcher, never: 'pods().exists(p, p.metadata.name.startsWith("virt-launcher-user-")) && datavolume("default/image").status.phase != "Succeeded"'}
  - {name: boots-after-the-repair, eventually: 'vm("default/user").status.printableStatus == "Running"', of: repaired, within: 40s, lasting: true}
