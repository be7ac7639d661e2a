apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: jams
description: "The user creates the sample Widget."
controllers:
  - name: operator
    type: tree
timeline:
  - apply:
      apiVersion: operator.example/v1
      kind: Widget
      metadata:
        name: example
        namespace: default
      spec:
        schedule: '* * * * *'
        size: 1
    at: 30s
    name: created
schedule:
  - point: 'operator: update Widget default/example status #1'
    status: 500
seed: 1
grace: 5m0s
until: 2m30s
expect:
  - by: operator
    every: 2m30s
    keepsCreating: ConfigMap
    name: keeps-making-configmap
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
