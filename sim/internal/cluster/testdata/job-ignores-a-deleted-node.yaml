apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: job-ignores-a-deleted-node}
description: >
  Pod garbage collection marks the pods of a deleted node as disrupted, so a Job's podFailurePolicy can ignore their failure.
given:
  fakes: cluster
  pods: [{match: app=report, fails: {exitCode: 0, after: 2m}}]
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: {name: report, namespace: default}
      spec:
        backoffLimit: 0
        podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}
        template: {metadata: {labels: {app: report}}, spec: {restartPolicy: Never, containers: [{name: report, image: report}]}}
timeline:
  - {name: deleted, at: 10s, delete: {kind: Node, name: node-a}}
until: 5m
expect:
  - {name: disrupted, sometimes: 'pods().exists(p, p.status.conditions.exists(c, c.type == "DisruptionTarget" && c.reason == "DeletionByPodGC"))'}
  - {name: completes, eventually: 'job("default/report").status.succeeded == 1', within: 4m, of: deleted}
