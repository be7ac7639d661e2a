apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: annotations-reach-the-launcher}
description: A network plugin reads a VM's annotations from its launchers, also from the target of a migration.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, virt-controller, virt-handler]
  settings: {kubevirt.flavour: stock, kubevirt.version: head}
timeline:
  - at: 10s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Always
        template:
          metadata:
            labels: {app: shop}
            annotations: {ovn.kubernetes.io/logical_switch: front, sidecar.istio.io/inject: "false", kubectl.kubernetes.io/restartedAt: today}
          spec:
            hostname: www
            subdomain: shop
            domain: {devices: {}, resources: {requests: {memory: 1Gi}}}
  - {name: moved, at: 30s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}}
until: 90s
expect:
  - {name: migrates, eventually: 'vmim("default/move").status.phase == "Succeeded" && pods().size() == 2', of: moved, within: 50s}
  - {name: subnet, always: 'pods().all(p, p.metadata.annotations[?"ovn.kubernetes.io/logical_switch"].orValue("") == "front")'}
  - {name: labels, always: 'pods().all(p, p.metadata.labels["app"] == "shop" && p.metadata.labels["sidecar.istio.io/inject"] == "false")'}
  - {name: host-name, always: 'pods().all(p, p.spec.hostname == "www" && p.spec.subdomain == "shop" && p.metadata.labels["vm.kubevirt.io/name"] == "www")'}
  - {name: filtered, never: 'pods().exists(p, p.metadata.annotations.exists(a, a.endsWith("restartedAt") || a.endsWith("observed-api-version")))'}
