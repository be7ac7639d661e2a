# A search as an indexed Job. Each of eight pods runs an eighth of the schedules and writes its
# report to a shared volume. When the Job is complete, combine the reports:
#   vmreplay merge /reports/*.json
#
# The release image contains only the vmreplay binary, and this Job needs a shell. Build the
# image that is named below from this Dockerfile:
#   FROM busybox:1.37
#   COPY --from=registry.example/vmreplay:v1.2.3 /usr/local/bin/vmreplay /usr/local/bin/
# To search your own operator, start from golang:1.26 instead and copy in your repository.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: vmreplay-search
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: vmreplay-search
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 1
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: search
          image: registry.example/vmreplay-search:v1.2.3
          workingDir: /reports
          env:
            - {name: SHARDS, value: "8"} # must equal completions
            - {name: SEED, value: "1"}
            - {name: BUDGET, value: "100000"}
          # JOB_COMPLETION_INDEX counts from 0 and shards from 1. Exit code 1 means that the
          # search has a finding, which must not make Kubernetes retry the pod.
          command: [sh, -c]
          args:
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              vmreplay explore scenarios/ovn/live-migration.yaml --variant wake --budget "$BUDGET" --seed "$SEED" \
                --shard "$shard/$SHARDS" --jobs 2 --out found --format json > "$shard.json"
              test $? -le 1
          resources:
            requests: {cpu: "2", memory: 512Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: reports, mountPath: /reports}
      volumes:
        - name: reports
          persistentVolumeClaim: {claimName: vmreplay-search}
