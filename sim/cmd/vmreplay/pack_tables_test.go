package main

import "testing"

// In nodeJoins, the test delays the controller's only transaction until the node has joined.
const nodeJoins = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: joins}
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Node, metadata: {name: late}}}
  - {at: 1s, apply: {apiVersion: kubeovn.io/v1, kind: IP, metadata: {name: web.default}, spec: {namespace: default, podName: web}}}
  - {at: 1s, apply: {apiVersion: kubeovn.io/v1, kind: IP, metadata: {name: db.default}, spec: {namespace: default, podName: db}}}
  - {at: 2s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}}
until: 10s
expect:
  - {name: chassis, eventually: 'sbencap(sbchassis("late").encaps[0]).chassisName == "late"', within: 5s}
  - {name: address, eventually: 'ip("web.default").spec.nodeName == pod("default/web").spec.nodeName && !has(ip("db.default").spec.nodeName)', within: 5s, lasting: true, allowAbsent: true}
`

func TestTablesAndAgentsOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	r.write("joins.yaml", nodeJoins+"schedule: [{point: 'operator: call ovsdb vm.default transact #1', delay: 3s}]\n")
	expect(t, []string{"run", "joins.yaml", "--repeat", "2"}, exitOK)
	expect(t, []string{"show", "joins.yaml"}, exitOK, "found the chassis of late")
	expect(t, []string{"run", "pod-without-address", "--repeat", "2"}, exitOK)

	r.write("joins.yaml", nodeJoins+"  - {name: typo, never: 'sbencpas().size() > 9'}\n")
	expect(t, []string{"run", "joins.yaml"}, exitBadInput, "sbencaps")
}
