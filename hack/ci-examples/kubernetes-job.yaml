# A search of a bundle as an Indexed Job, with the release image. Each of four pods runs one shard, and
# records it on a shared volume. A pod that dies is replaced, and the new one continues its shard.
#
# kubernetes-search.sh applies this file after kubernetes-volume.yaml, and starts the merge when the shards are
# complete. The merge fails if there is a finding, and saves each in the volume's folder "found". See README.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: vmreplay-shards
spec:
  completionMode: Indexed
  completions: 4 # must equal the number after "job/"
  parallelism: 4
  backoffLimitPerIndex: 3
  maxFailedIndexes: 0 # the merge needs every shard
  podReplacementPolicy: Failed # two pods must not write one journal
  podFailurePolicy:
    rules:
      - action: Ignore # an eviction uses up no retry
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  template:
    spec:
      restartPolicy: Never
      # The operator talks only to the simulated cluster.
      automountServiceAccountToken: false
      enableServiceLinks: false
      nodeSelector: {kubernetes.io/arch: amd64}
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: shard
          image: registry.example/vmreplay:v1.2.3
          args: [try, /search/operator.bundle, --shard=job/4, --out=/search/shards, --seed=1, --budget=2000, --jobs=2]
          resources:
            requests: {cpu: "2", memory: 2Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: search, mountPath: /search}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: search, persistentVolumeClaim: {claimName: vmreplay-search}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: vmreplay-merge
spec:
  suspend: true # until the shards are complete
  backoffLimit: 3
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailJob # a finding, or bad input
        onExitCodes: {operator: In, values: [1, 2]}
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      nodeSelector: {kubernetes.io/arch: amd64}
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: merge
          image: registry.example/vmreplay:v1.2.3
          args: [merge, /search/shards, --operator=/search/operator.bundle, --out=/search/found, --report=html=/search/report.html, --jobs=2]
          env:
            - {name: XDG_CACHE_HOME, value: /search/cache} # saved findings refer to the unpacked bundle
          resources:
            requests: {cpu: "2", memory: 2Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: search, mountPath: /search}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: search, persistentVolumeClaim: {claimName: vmreplay-search}}
        - {name: tmp, emptyDir: {}}
