apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pod-status-fields}
description: >
  A pod that initializes, crashes twice, runs, is changed and is deleted has the status fields that a real kubelet writes.
given:
  fakes: cluster
  pods: [{match: app=db, image: "registry.example:5000/db:1", fails: {exitCode: 3, after: 2s, times: 2}}]
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: {name: db, namespace: default, labels: {app: db}, finalizers: [example.com/held]}
      spec:
        nodeName: node-a
        securityContext: {runAsUser: 999, fsGroup: 5}
        volumes: [{name: data, emptyDir: {}}]
        initContainers: [{name: setup, image: "setup:1@sha256:0123"}]
        containers:
          - name: db
            image: registry.example:5000/db:1
            resources: {requests: {cpu: "1"}}
            volumeMounts: [{name: data, mountPath: /data, readOnly: true}]
    - apiVersion: v1
      kind: Pod
      metadata: {name: gated, namespace: default}
      spec: {readinessGates: [{conditionType: example.com/open}], containers: [{name: web, image: web}]}
    - apiVersion: v1
      kind: Pod
      metadata: {name: unmounted, namespace: default, finalizers: [example.com/held]}
      spec:
        volumes: [{name: tls, secret: {secretName: missing}}]
        containers: [{name: web, image: web, volumeMounts: [{name: tls, mountPath: /tls}]}]
timeline:
  - {name: changed, at: 60s, patch: {kind: Pod, name: default/db, merge: {spec: {activeDeadlineSeconds: 3600}}}}
  - {name: deleted, at: 70s, delete: {kind: Pod, name: default/db}}
  - {at: 70s, delete: {kind: Pod, name: default/unmounted}}
until: 2m
expect:
  - name: initializing
    sometimes: |
      pod("default/db").status.conditions.exists(c, c.type == "Initialized" && c.message == "containers with incomplete status: [setup]") &&
      pod("default/db").status.conditions.exists(c, c.type == "Ready" && c.message == "containers with unready status: [db]") &&
      pod("default/db").status.conditions.exists(c, c.type == "PodReadyToStartContainers" && c.status == "True") &&
      pod("default/db").status.conditions.exists(c, c.type == "PodScheduled" && c.status == "True") &&
      !has(pod("default/db").status.containerStatuses[0].containerID)
  - name: backing-off
    sometimes: |
      pod("default/db").status.containerStatuses.exists(c,
        c.state.waiting.message.startsWith("back-off 10s restarting failed container=db pod=db_default(") &&
        c.lastState.terminated.containerID == c.containerID && c.lastState.terminated.startedAt < c.lastState.terminated.finishedAt)
  - name: running
    sometimes: |
      pod("default/db").status.initContainerStatuses[0].imageID == "setup@sha256:0123" &&
      pod("default/db").status.containerStatuses.exists(c,
        c.ready && c.restartCount == 2 && c.containerID != c.lastState.terminated.containerID &&
        c.imageID.startsWith("registry.example:5000/db@sha256:") && c.allocatedResources.cpu == "1" &&
        c.user.linux.uid == 999 && c.user.linux.supplementalGroups == [0, 5] && c.volumeMounts[0].recursiveReadOnly == "Disabled")
  - name: observes-the-change
    eventually: pod("default/db").status.observedGeneration == 2 && pod("default/db").status.conditions.all(c, c.observedGeneration == 2)
    within: 1s
    of: changed
  - name: succeeded
    eventually: |
      pod("default/db").status.conditions.exists(c, c.type == "Initialized" && c.reason == "PodCompleted") &&
      pod("default/db").status.conditions.exists(c, c.type == "PodReadyToStartContainers" && c.status == "False")
    within: 5s
    of: deleted
  - name: gate-is-named
    sometimes: pod("default/gated").status.conditions.exists(c, c.type == "Ready" && c.message.contains('"example.com/open" does not exist'))
  - name: no-sandbox
    sometimes: pod("default/unmounted").status.conditions.exists(c, c.type == "PodReadyToStartContainers" && c.message == "no pod sandbox exists")
  - name: failed
    sometimes: pod("default/unmounted").status.conditions.exists(c, c.type == "Ready" && c.reason == "PodFailed")
