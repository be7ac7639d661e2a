apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: real-servers}
description: >
  The checks need what a kube-apiserver does not do on its own: aggregated roles, given UIDs, and the check of ServiceAccounts.
given:
  crds: [../../../fixtures/examples/webapp/config/crd]
  fakes: cluster
  settings: {kube-apiserver.serviceAccounts: true}
  rbac: {enforce: true, serviceAccounts: {operator: default/operator}}
  objects:
    - apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: whole}
      aggregationRule: {clusterRoleSelectors: [{matchLabels: {part-of: whole}}]}
    - apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: part, labels: {part-of: whole}}
      rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]
    - apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: whole}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: whole}
      subjects: [{kind: ServiceAccount, name: operator, namespace: default}]
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: early, namespace: default, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: given}]}}
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: owner, namespace: default, uid: given}}
    - apiVersion: v1
      kind: Pod
      metadata: {name: late, namespace: default, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: given}]}
      spec: {containers: [{name: main, image: "late:1.0"}]}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply: {apiVersion: web.example.com/v1, kind: WebApp, metadata: {name: shop, namespace: default}, spec: {image: "shop:1.0"}}
  - at: 2s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: nobody, namespace: default}
      spec:
        selector: {matchLabels: {app: nobody}}
        template: {metadata: {labels: {app: nobody}}, spec: {serviceAccountName: missing, containers: [{name: main, image: "nobody:1.0"}]}}
  - at: 3s
    apply:
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: later-part, labels: {part-of: whole}}
      rules: [{nonResourceURLs: [/metrics], verbs: [get]}]
until: 60s
expect:
  - name: becomes-ready
    eventually: >
      webapp("default/shop").status.conditions.exists(c, c.type == "Ready" && c.status == "True")
    within: 50s
  - name: dependents-stay
    always: configmap("default/early") != null && pod("default/late") != null
  - name: account-is-needed
    never: pod("default/nobody-0") != null
