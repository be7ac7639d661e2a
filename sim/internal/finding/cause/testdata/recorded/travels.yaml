apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: travels
description: "The user creates the sample Widget, deletes it, and creates it again as soon as it is gone."
controllers:
  - name: operator
    type: tree
timeline:
  - apply:
      apiVersion: v1
      data:
        text: bmFtZQ==
      kind: Secret
      metadata:
        name: label
        namespace: default
    at: 20s
  - apply:
      apiVersion: operator.example/v1
      kind: Widget
      metadata:
        name: example
        namespace: default
      spec:
        labelSecretRef:
          key: text
          name: label
        size: 1
    at: 30s
    name: created
  - apply:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: deletion-began
        namespace: default
    at: 2m
    name: deletion-began
  - at: 2m
    delete:
      apiVersion: operator.example/v1
      kind: Widget
      name: default/example
    name: deleted
  - after: 10ms
    apply:
      apiVersion: operator.example/v1
      kind: Widget
      metadata:
        name: example
        namespace: default
      spec:
        labelSecretRef:
          key: text
          name: label
        size: 1
    name: again
    when: object("widgets.operator.example", "default/example") == null && configmap("default/deletion-began") != null
schedule:
  - point: 'operator: update Widget default/example status #3'
    rewind: 170ms
seed: 1
grace: 5m0s
until: 2m1s
expect:
  - finalState:
      - apiVersion: v1
        data:
          color: grey
          source: map[key:text name:label]
        kind: ConfigMap
        metadata:
          name: example-0
          namespace: default
      - apiVersion: operator.example/v1
        kind: Widget
        metadata:
          name: example
          namespace: default
        spec:
          color: grey
          labelSecretRef:
            key: text
            name: label
          size: 1
        status:
          size: 1
    name: same-end
given:
  fakes: cluster
  pods:
    - startWithout:
        - '*'
  settings:
    client-go.streamedLists: true
    kube-apiserver.protobuf: true
    kube-apiserver.replicas: 2
  objects:
    - allowVolumeExpansion: true
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata:
        annotations:
          storageclass.kubernetes.io/is-default-class: "true"
        name: standard
      provisioner: volumes.example
    - apiVersion: v1
      kind: Namespace
      metadata:
        name: default
    - apiVersion: v1
      kind: Namespace
      metadata:
        name: widgets
    - apiVersion: v1
      kind: Service
      metadata:
        name: hooks
        namespace: widgets
      spec:
        ports:
          - port: 443
            targetPort: hooks
        selector:
          app: manager
    - apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata:
        name: widgets
      webhooks:
        - admissionReviewVersions:
            - v1
          clientConfig:
            service:
              name: hooks
              namespace: widgets
              path: /default
          name: widgets.operator.example
          rules:
            - apiGroups:
                - operator.example
              apiVersions:
                - v1
              operations:
                - CREATE
                - UPDATE
              resources:
                - widgets
          sideEffects: None
    - apiVersion: v1
      kind: Node
      metadata:
        annotations:
          volumes.kubernetes.io/controller-managed-attach-detach: "true"
        labels:
          beta.kubernetes.io/arch: amd64
          beta.kubernetes.io/os: linux
          kubernetes.io/arch: amd64
          kubernetes.io/hostname: node-a
          kubernetes.io/os: linux
        name: node-a
      status:
        addresses:
          - address: 10.1.0.1
            type: InternalIP
          - address: node-a
            type: Hostname
        allocatable:
          cpu: "16"
          ephemeral-storage: 16Ti
          hugepages-1Gi: "0"
          hugepages-2Mi: "0"
          memory: 64Gi
          pods: "110"
        capacity:
          cpu: "16"
          ephemeral-storage: 16Ti
          hugepages-1Gi: "0"
          hugepages-2Mi: "0"
          memory: 64Gi
          pods: "110"
        conditions:
          - message: kubelet is posting ready status
            reason: KubeletReady
            status: "True"
            type: Ready
          - message: kubelet has sufficient memory available
            reason: KubeletHasSufficientMemory
            status: "False"
            type: MemoryPressure
          - message: kubelet has no disk pressure
            reason: KubeletHasNoDiskPressure
            status: "False"
            type: DiskPressure
          - message: kubelet has sufficient PID available
            reason: KubeletHasSufficientPID
            status: "False"
            type: PIDPressure
        daemonEndpoints:
          kubeletEndpoint:
            Port: 10250
        nodeInfo:
          architecture: amd64
          bootID: 067530dd-e94f-f4e9-2b8d-8459253eb779
          containerRuntimeVersion: containerd://2.2.0
          kernelVersion: 6.12.0
          kubeletVersion: v1.37.2
          machineID: 66570ff05a2074043084d4aca94293ef
          operatingSystem: linux
          osImage: Debian GNU/Linux 13 (trixie)
          systemUUID: 66570ff0-5a20-7404-3084-d4aca94293ef
  crds:
    - _operator/crds
