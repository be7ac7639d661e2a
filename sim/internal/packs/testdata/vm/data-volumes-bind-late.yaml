apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: data-volumes-bind-late}
description: The class binds a claim at its first pod. DataVolumes wait for that pod, ask for immediate binding, or meet an existing claim.
given:
  fixtures: [ovn/two-nodes, ovn/shared-claim]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, cdi]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
  objects:
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
      provisioner: volumes.example
      volumeBindingMode: WaitForFirstConsumer
    - {apiVersion: cdi.kubevirt.io/v1beta1, kind: DataVolume, metadata: {namespace: default, name: lazy}, spec: &blank {source: {blank: {}}, storage: {resources: {requests: {storage: 1Gi}}}}}
    - {apiVersion: cdi.kubevirt.io/v1beta1, kind: DataVolume, metadata: {namespace: default, name: eager, annotations: {cdi.kubevirt.io/storage.bind.immediate.requested: "true"}}, spec: *blank}
    - {apiVersion: cdi.kubevirt.io/v1beta1, kind: DataVolume, metadata: {namespace: default, name: extra}, spec: *blank}
timeline:
  - {name: allowed, at: 20s, patch: {kind: DataVolume, name: default/extra, merge: {metadata: {annotations: {cdi.kubevirt.io/allowClaimAdoption: "true"}}}}}
  - name: created
    at: 20s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Always
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, dataVolume: {name: lazy}}]}}
until: 70s
expect:
  - {name: waits-for-a-pod, eventually: 'datavolume("default/lazy").status.phase == "PendingPopulation"', within: 10s}
  - {name: binds-at-once, eventually: 'datavolume("default/eager").status.phase == "Succeeded"', within: 15s, lasting: true}
  - {name: leaves-a-claim-alone, eventually: 'datavolume("default/extra").status.conditions.exists(c, c.?reason.orValue("") == "ErrResourceExists")', within: 10s}
  - {name: adopts-the-claim, eventually: 'datavolume("default/extra").status.phase == "Succeeded"', of: allowed, within: 1s, lasting: true}
  - {name: boots, eventually: 'vm("default/vm").status.printableStatus == "Running" && datavolume("default/lazy").status.phase == "Succeeded"', of: created, within: 40s, lasting: true}
