apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: full
  labels: [widget, everything]
description: |
  Every field of the language, once.
given:
  crds: [crds]
  laterKinds: [{apiVersion: toys.example/v1, kind: Mouse, plural: mice, clusterScoped: true}]
  objects:
    - &pod
      apiVersion: v1
      kind: Pod
      metadata: {namespace: default, name: source, creationTimestamp: 2000-01-01T00:00:00Z}
      spec: {priority: 5, nodeName: node-a}
  fixtures: [nodes]
  settings:
    scheduler.latency: 5ms
    note: true
    kube-apiserver.replicas: 2
  fakes: [scheduler, kubelet]
  stages: [stages/ready.yaml]
  pods:
    - {match: app=db, image: "db:1", pull: after 30s, ready: after 5s, stops: never, unhealthy: {after: 1m, for: 45s, times: 2}}
    - {match: app=job, fails: {exitCode: 2, after: 30s, times: 3}, init: {takes: 10s, fails: {exitCode: 3, after: 2s, times: 1}}}
  webhooks:
    - {name: refuses.example.com, deny: not today}
    - {name: changes.example.com, patch: "[{op: remove, path: /spec/priority}]"}
    - {name: gone.example.com, down: true}
  allowedLeaks: ["lib.(*Pool).watch"]
  systems:
    - host: cloud.example
      routes:
        - {get: /quota, header: {ETag: "1"}, answer: {instances: 10}}
        - {post: /plans/*, status: 201}
        - {put: /plans/a}
        - {patch: /plans/a}
        - {delete: /plans/a}
        - {head: /plans/a}
        - {grpc: /shop.Catalog/Find, answer: {size: 5}}
        - {sql: "select *", answer: [{name: ann}]}
        - {redis: "INFO *", answer: "role:master"}
      records:
        - {path: /instances, name: instances, key: id, list: items, readDelay: 5s}
  exec:
    - {match: app=web, command: "ctl *", stdout: fine, stderr: old, exitCode: 3}
  logs:
    - {match: app=web, container: web, text: ready}
controllers:
  - {name: ctl, type: toy}
  - {name: ctl-2, type: toy, startedPrograms: refused}
  - {name: elected, type: toy, replicas: 2, leaderElection: default/ctl}
  - {name: older, type: toy, variant: none}
  - {name: elsewhere, tree: widgets, program: controller, args: [-v, -v], env: {GEARS: "true"}}
timeline:
  - {name: a, at: 1s, cordon: node-a, mayBeRejected: true}
  - {once: a, after: 2s, uncordon: node-a}
  - name: b
    when: pod("default/target").?spec.?nodeName.orValue("") != ""
    mark: true
  - at: 2s
    apply:
      <<: *pod
      metadata: {namespace: default, name: target}
  - at: 3s
    patch:
      kind: Widget
      name: default/widget
      subresource: status
      merge: {status: {phase: Pending, size: null}}
  - {at: 4s, delete: {kind: Pod, name: default/source, gracePeriod: 30s, propagation: Foreground}}
  - {at: 5s, bind: {pod: default/target, node: node-b}}
  - {at: 6s, evict: {selector: app=web}}
  - {at: 7s, restart: ctl}
  - {at: 8s, crash: ctl-2}
informerDelays:
  - {process: ctl, kind: Pod, object: default/target, lag: 250ms}
  - {process: kube-scheduler, kind: Node, hold: {from: a, until: 20s}}
schedule:
  - {point: 'ctl: deliver Pod default/target ADDED #1', delay: 1s}
  - {point: 'ctl: deliver Pod default/target MODIFIED #1', break: gone}
  - {point: 'ctl: get Pod default/target #1', status: 503, variants: [wake]}
  - {point: 'ctl: get Pod default/target #2', reset: true, optional: true}
  - {point: 'ctl: update Pod default/target #1', lost: true}
  - {point: 'ctl: update Pod default/target #2', crash: after, restart: 5s}
  - {point: 'user: evict Pod #1', repeat: 2s}
  - {point: 'ctl: list Pod #2', stale: 5s}
  - {point: 'ctl: update Pod default/target #3', crash: before, restart: 1s, stale: 30s}
  - {point: 'ctl: start #1', clock: -1m}
  - {point: 'ctl: update Pod default/target #4', pause: 20s}
  - {point: 'elected: update Pod default/target #1', steal: true}
seed: 7
grace: 1m
until: 1m
expect:
  - {name: in-time, eventually: 'pods().size() == 1', within: 20s, of: a}
  - {name: in-time-of-sight, variants: [wake], eventually: pods().size() == 1, within: 20s, ofWhen: 'pods().size() == 2', lasting: true}
  - {name: always-there, skipInSearch: true, always: node("node-a") != null}
  - {name: never-there, never: node("node-c") != null, title: A third node appears, effect: node-c exists}
  - {name: stays-there, stays: node("node-b") != null, for: 10s}
  - name: grows
    backoff: {process: ctl, queue: q, key: default/widget, first: 5ms, factor: 2, cap: 1000s, attempts: 4}
  - name: slow
    rate: {process: ctl, verb: write, kind: Pod, object: default/target, atMost: 10, per: 1s}
  - {name: calm, quiet: {process: ctl, from: 40s}}
  - {name: one-leads, leaderOnly: default/ctl}
  - {name: seen, sometimes: pods().size() == 2}
verdicts:
  green: [target-pod-retry, both, wake]
  red:
    scheduling-retry: [in-time]
    none: [in-time, no-leak]
