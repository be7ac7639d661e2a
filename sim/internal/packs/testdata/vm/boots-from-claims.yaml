apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: boots-from-claims}
description: One VM waits for a claim that a single node can attach. Another has a shared claim, and migrates.
given:
  fixtures: [ovn/two-nodes, ovn/shared-claim]
  fakes: [scheduler, kubelet, volumes, virt-controller, virt-handler]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
  objects:
    - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local}, provisioner: volumes.example}
timeline:
  - name: created
    at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: pinned}
      spec:
        runStrategy: Always
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, persistentVolumeClaim: {claimName: late}}]}}
  - at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: mobile}
      spec:
        runStrategy: Always
        template: {spec: {domain: {devices: {disks: [{name: root}]}, resources: {requests: {memory: 1Gi}}}, volumes: [{name: root, persistentVolumeClaim: {claimName: extra}}]}}
  - name: claimed
    at: 30s
    apply:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {namespace: default, name: late}
      spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - {name: moved, at: 30s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: mobile}}}
until: 90s
expect:
  - name: waits
    eventually: vm("default/pinned").status.printableStatus == "ErrorPvcNotFound" && vmi("default/pinned").status.phase == "Pending"
    of: created
    within: 5s
  - {name: boots, eventually: 'vm("default/pinned").status.printableStatus == "Running"', of: claimed, within: 30s, lasting: true}
  - {name: mounts, always: 'pods().all(p, p.spec.volumes.exists(v, v.name == "root" && has(v.persistentVolumeClaim)))'}
  - name: cannot-migrate
    eventually: vmi("default/pinned").status.conditions.exists(c, c.type == "LiveMigratable" && c.status == "False")
    of: claimed
    within: 30s
    lasting: true
  - {name: migrates, eventually: 'vmim("default/move").status.phase == "Succeeded"', of: moved, within: 50s}
