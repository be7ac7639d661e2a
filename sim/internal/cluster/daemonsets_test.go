package cluster_test

import (
	"fmt"
	"testing"
)

// agentRollout is a scenario in which a DaemonSet on six nodes gets a new template after 20 s.
const agentRollout = `
  pods:
    - {match: version=v1, ready: %[2]s}
timeline:
  - {at: 1s, joinNode: node-d}
  - {at: 1s, joinNode: node-e}
  - {at: 1s, joinNode: node-f}
  - at: 5s
    apply:
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {namespace: default, name: agent}
      spec:
        minReadySeconds: 2
        updateStrategy: {rollingUpdate: {%[1]s}}
        selector: {matchLabels: {app: agent}}
        template: {metadata: {labels: {app: agent, version: v1}}, spec: {containers: [{name: agent, image: agent}]}}
  - at: 20s
    name: updated
    patch: {kind: DaemonSet, name: default/agent, merge: {spec: {template: {metadata: {labels: {version: v2}}}}}}%[3]s
until: 90s
expect:
  - name: rolled
    eventually: 'daemonset("default/agent").status.?numberAvailable.orValue(0) == 6 && pods().size() == 6 && pods().all(p, p.metadata.labels.version == "%[4]s")'
    within: 60s
    of: updated
  - name: keeps-to-its-strategy
    never: 'daemonset("default/agent") != null && daemonset("default/agent").metadata.generation > 1 && (%[5]s)'
`

// These expressions count the pods that are not being deleted, and the ready ones among them.
const (
	liveAgents  = `pods().filter(p, !has(p.metadata.deletionTimestamp)).size()`
	readyAgents = `pods().filter(p, !has(p.metadata.deletionTimestamp) && p.status.?conditions.orValue([]).exists(c, c.type == "Ready" && c.status == "True")).size()`
)

// Kubernetes' DaemonSet controller chooses the pods of a rolling update in map order. A run must
// repeat all the same, and the update must keep to its strategy.
func TestDaemonSetRolloutRepeats(t *testing.T) {
	const (
		setVersion = "\n  - {at: %s, patch: {kind: DaemonSet, name: default/agent, merge: {spec: {template: {metadata: {labels: {version: %s}}}}}}}"
		taint      = "\n  - {at: 19s, patch: {kind: Node, name: %s, merge: {spec: {taints: [{key: retired, effect: NoSchedule}]}}}}"
		join       = "\n  - {at: %s, joinNode: %s}"
	)
	// The pods on the new nodes become available one by one, and each lets one pod on a tainted node go.
	moveToNewNodes := fmt.Sprintf(taint, "node-a") + fmt.Sprintf(taint, "node-b") + fmt.Sprintf(taint, "node-c") +
		fmt.Sprintf(join, "17s", "node-g") + fmt.Sprintf(join, "18s", "node-h") + fmt.Sprintf(join, "19s", "node-i")
	cases := []struct {
		name, strategy, oldPodsReady, moreEvents, finalVersion, violation string
	}{
		{"one pod at a time", "maxUnavailable: 1", "after 1s", "", "v2", readyAgents + " < 5"},
		{"two pods at a time", "maxUnavailable: 2", "after 1s", "", "v2", readyAgents + " < 4"},
		{"old pods of two revisions", "maxUnavailable: 1", "after 1s", fmt.Sprintf(setVersion, "28s", "v3"), "v3", readyAgents + " < 5"},
		{"a rollback", "maxUnavailable: 1", "after 1s", fmt.Sprintf(setVersion, "32s", "v1"), "v1", readyAgents + " < 5"},
		{"a surge", "maxUnavailable: 0, maxSurge: 2", "after 1s", "", "v2", readyAgents + " < 6 || " + liveAgents + " > 8"},
		{"a surge over unavailable pods", "maxUnavailable: 0, maxSurge: 1", "never", "", "v2", `pods().filter(p, p.metadata.labels.version == "v2").size() > 6`},
		{"a surge to other nodes", "maxUnavailable: 0, maxSurge: 1", "after 1s", moveToNewNodes, "v2", readyAgents + " < 6"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			text := fmt.Sprintf(agentRollout, c.strategy, c.oldPodsReady, c.moreEvents, c.finalVersion, c.violation)
			passRepeatedly(t, text, 5)
		})
	}
}
