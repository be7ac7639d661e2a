apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: quota-follows-updates}
description: >
  A Service is charged when it becomes a load balancer, and releases the quota when it stops being one.
given:
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: ResourceQuota, metadata: {name: few, namespace: default}, spec: {hard: {services.loadbalancers: "1"}}}
    - {apiVersion: v1, kind: Service, metadata: {name: web, namespace: default}, spec: {ports: [{port: 80}]}}
timeline:
  - {name: exposed, at: 10s, patch: {kind: Service, name: default/web, merge: {spec: {type: LoadBalancer}}}}
  - {name: hidden, at: 20s, patch: {kind: Service, name: default/web, merge: {spec: {type: NodePort}}}}
  - {at: 30s, apply: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: default}, spec: {type: LoadBalancer, ports: [{port: 80}]}}}
expect:
  - {name: charged, eventually: 'resourcequota("default/few").status.used["services.loadbalancers"] == "1"', within: 1s, of: exposed}
  - {name: released, eventually: 'resourcequota("default/few").status.used["services.loadbalancers"] == "0"', within: 1s, of: hidden}
  - {name: charged-once, finalState: [{apiVersion: v1, kind: ResourceQuota, metadata: {name: few, namespace: default}, status: {used: {services.loadbalancers: "1"}}}]}
