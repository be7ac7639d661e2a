apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: database-away}
description: The OVN databases are away for two minutes. The controller must not exit, and a new pod gets its port afterwards (e8179f7e1).
given: {fakes: [cluster, ovn]}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, systemOutage: {system: ovsdb, for: 2m}}
  - {name: created, at: 2s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}}
until: 4m
expect:
  - {name: gets-port, eventually: 'port("web.default") != null', within: 3m, of: created, lasting: true}
  - name: stays-up # each start of the controller lists the Namespaces once, whichever features are switched on
    rate: {process: operator, verb: list, kind: Namespace, atMost: 1, per: 5m}
