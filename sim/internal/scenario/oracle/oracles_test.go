package oracle_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

const token = "apply: {apiVersion: v1, kind: Secret, metadata: {name: token, namespace: shops}, data: {token: YQ==}}"

func TestPathIndependent(t *testing.T) {
	labels := events(create("labels: {team: a}"), edit("labels: null"))
	resized, invalid := events(create("size: s"), edit("size: l")), events(create("size: s, extra: true"), edit("size: bad"))
	grown := events(create("volume: true, size: 1Gi"), edit("size: 2Gi"))
	disabled := events(create("extra: true"), edit("extra: false"))
	rotated := events(token, create("secretName: token"), patch("Secret", "shops/token", "data: {token: Yg==}"))
	testHistories(t, []historyCase{
		{name: "a correct operator", events: events(create("size: s, extra: true, labels: {a: b}, pod: zone-a"), edit("size: l, extra: null, labels: null, pod: zone-b"), "restart: operator")},
		{name: "a removed label stays", quirks: "sticky", events: labels, fails: "path-independent: extra ConfigMap metadata.labels"},
		{name: "an edit is ignored", quirks: "creates-only", events: resized, fails: "path-independent: changed ConfigMap data"},
		{name: "a disabled child stays", quirks: "keeps-extra", events: disabled, fails: "path-independent: extra ConfigMap"},
		{name: "invalid input is reported", events: invalid, exempt: oracle.InvalidInput},
		{name: "invalid input is logged", quirks: "logs", events: invalid, exempt: oracle.InvalidInput},
		{name: "invalid input is skipped", quirks: "silent", events: invalid, exempt: oracle.InvalidInput},
		{name: "a rollout stops at a bad spec", quirks: "keeps-pod", events: events(create("pod: zone-a"), edit("pod: nowhere")), exempt: oracle.InvalidInput},
		{name: "updates wait for health", quirks: "never-ready gated", events: resized, exempt: oracle.UnhealthyBaseline},
		{
			name: "a Service need not wait for health", quirks: "never-ready gated", events: events(create("size: s, exposed: true"), edit("size: l")),
			fails: "path-independent: changed Service spec.selector.size",
		},
		{name: "an unhealthy operator follows edits", quirks: "never-ready sticky", events: labels, fails: "path-independent: extra ConfigMap metadata.labels"},
		{name: "invalid input beside a lasting error", quirks: "unanswered logs", events: events(create("size: s"), edit("size: bad")), exempt: oracle.InvalidInput},
		{name: "a generated password", events: events(create("size: s, password: true"), edit("size: l"))},
		{name: "stamps and counters", quirks: "stamps 30s", events: resized},
		{name: "reports on a schedule", quirks: "15s", events: events(create(`schedule: "* * * * *"`), edit("schedule: null"))},
		{name: "reports on a timer", quirks: "15s", events: events(create("periodic: true"), edit("periodic: null"))},
		{name: "a kept volume", events: events(create("volume: true"), edit("volume: false"))},
		{name: "an immutable field", events: events(create("set: zone-a"), edit("set: zone-b, service: other")), exempt: oracle.ImmutableField},
		{name: "a copy of a volume's size", quirks: "creates-only", events: events(create("volume: true, size: 2Gi"), edit("size: 1Gi")), exempt: oracle.ImmutableField},
		{name: "a claim grows", quirks: "grows-claim", events: grown},
		{name: "a claim does not grow", events: grown, fails: "path-independent: changed PersistentVolumeClaim spec.resources.requests"},
		{name: "an edit awaits an answer", quirks: "asks 5s", events: resized, exempt: oracle.UnhealthyBaseline},
		{name: "a declined edit", quirks: "declines", events: resized, exempt: oracle.DeclinedEdit},
		{name: "finished work", quirks: "run-once", events: resized, exempt: oracle.FinishedWork},
		{name: "a paused object", events: events(create("size: s"), edit("paused: true, size: l")), exempt: oracle.InvalidInput},
		{name: "a refused event", quirks: "sticky", events: append(labels, patch("Site", "shops/absent", "spec: {}")), exempt: oracle.RefusedEvent},
		{name: "the operator stays down", events: events(create("size: s"), "crash: operator", edit("size: l")), exempt: oracle.Unfinished},
		{name: "a Secret is read once", quirks: "creates-only", events: rotated},
		{name: "a Secret is read once by an object that is created again", quirks: "creates-only", events: events(token, rotated[1], remove("Site", ""), rotated[1], rotated[2])},
		{name: "a Secret is read once after an edit", quirks: "creates-only", events: events(token, create("secretName: token, labels: {a: b}"), edit("labels: {a: c}"), rotated[2])},
		{name: "a Secret is not watched after an edit", events: events(token, rotated[1], edit("size: l"), rotated[2]), fails: "path-independent: changed ConfigMap data"},
		{name: "an edit is ignored beside a Secret", quirks: "creates-only", events: events(token, rotated[1], edit("size: l"), rotated[2]), fails: "path-independent: changed ConfigMap data"},
		{name: "a Secret is not watched", events: rotated, fails: "path-independent: changed ConfigMap data"},
	})
}

func TestRecovers(t *testing.T) {
	placed, corrected := events(create("pod: nowhere"), edit("pod: zone-a")), events(create("size: bad"), edit("size: s"))
	set := events(create("set: nowhere"), edit("set: zone-a"))
	testHistories(t, []historyCase{
		{name: "the pod is replaced", events: placed},
		{name: "the pod stays Pending", quirks: "keeps-pod", events: placed, fails: "recovers: stuck Pod"},
		{name: "the pod of an operator that is never ready", quirks: "keeps-pod never-ready", events: placed, fails: "recovers: stuck Pod"},
		{name: "the pod of an operator that gets no answer from it", quirks: "keeps-pod unanswered", events: placed, fails: "recovers: stuck Pod"},
		{name: "the error goes", events: corrected},
		{name: "the error is latched", quirks: "latches", events: corrected, fails: "recovers: missing ConfigMap"},
		{name: "a Secret comes late", events: events(create("secretName: token"), token)},
		{name: "a late Secret is missed", quirks: "gives-up", events: events(create("secretName: token"), token), fails: "recovers: missing ConfigMap"},
		{name: "a claim keeps its missing class", events: events(create("pod: zone-a, volume: true, mounted: true, class: absent"), edit("class: null")), exempt: oracle.ImmutableField},
		{name: "Kubernetes holds the rollout back", events: set, exempt: oracle.StuckRollout},
		{name: "the operator holds the rollout back", quirks: "on-delete", events: set, fails: "recovers: stuck Pod"},
	})
}

func TestRepairs(t *testing.T) {
	drift := patch("ConfigMap", "shops/shop", "data: {size: edited}")
	deleted, edited := events(create("size: s"), remove("ConfigMap", "")), events(create("size: s"), drift)
	secret := events(create("password: true"), remove("Secret", ""))
	testHistories(t, []historyCase{
		{name: "a child comes back", events: deleted},
		{name: "a child stays away", quirks: "unwatched", events: deleted, fails: "repairs: missing ConfigMap"},
		{name: "a child takes its own child along", quirks: "unwatched", events: events(create("store: true"), edit("size: s"), "delete: {kind: Secret, name: shops/store}"), fails: "repairs: missing Secret"},
		{name: "a child comes back at the next poll", quirks: "unwatched 5m", events: deleted},
		{name: "drift is reverted", events: edited},
		{name: "drift is never reverted", quirks: "creates-only", events: edited},
		{name: "only a restart reverts drift", quirks: "unwatched", events: edited, fails: "repairs: changed ConfigMap data"},
		{name: "drift is reverted only once", quirks: "reverts-once", events: append(edited, drift), fails: "repairs: changed ConfigMap data"},
		{name: "a pod is replaced", events: events(create("pod: zone-a"), "evict: shops/shop")},
		{name: "a pod stays away", quirks: "unwatched 1h", events: events(create("pod: zone-a"), "evict: shops/shop"), fails: "repairs: missing Pod"},
		{name: "a node comes back", events: events(create("pod: zone-a"), "drain: node-a", "uncordon: node-a")},
		{name: "the input of a finished Job", events: events(create("migration: true"), "delete: {kind: ConfigMap, name: shops/migration}"), exempt: oracle.FinishedWork},
		{name: "a password is generated again", events: secret},
		{name: "a password cannot be generated again", quirks: "one-password", events: secret, exempt: oracle.KeptOnPurpose},
		{name: "finished work", quirks: "run-once", events: deleted, exempt: oracle.FinishedWork},
	})
}

func TestCleansUp(t *testing.T) {
	deleted := func(spec, how string) []string { return events(create(spec), remove("Site", how)) }
	const all = "role: true, taint: true, volume: true, pod: zone-a"
	namespace := events(create("role: true"), "delete: {kind: Namespace, name: shops}")
	testHistories(t, []historyCase{
		{name: "only the volume and the shared role stay", events: deleted(all, "")},
		{name: "in the foreground", events: deleted(all, "propagation: Foreground")},
		{name: "a shared object keeps its own child", events: events(create("store: true"), edit("size: s"), remove("Site", ""))},
		{name: "orphans", events: deleted(all, "propagation: Orphan"), exempt: oracle.KeptOnPurpose},
		{name: "a role stays", quirks: "untidy", events: deleted("role: true", ""), fails: "cleans-up: extra ClusterRole"},
		{name: "the user asks to keep the role", events: deleted("role: true, keepRole: true", ""), exempt: oracle.KeptOnPurpose},
		{name: "the user asks to keep only volumes", quirks: "untidy", events: deleted("role: true, storage: {reclaimPolicy: Retain}", ""), fails: "cleans-up: extra ClusterRole"},
		{name: "a field merely sounds like that", quirks: "untidy", events: deleted("role: true, zookeeper: true, keepAlive: true", ""), fails: "cleans-up: extra ClusterRole"},
		{name: "a taint stays", quirks: "untidy", events: deleted("taint: true", ""), fails: "cleans-up: extra Node spec.taints"},
		{name: "the finalizer stays", quirks: "keeps-finalizer", events: deleted("role: true", ""), fails: "cleans-up: stuck Site metadata.finalizers"},
		{name: "a child's finalizer stays", quirks: "holds-child", events: deleted("size: s", ""), fails: "cleans-up: stuck ConfigMap metadata.finalizers"},
		{name: "children are created again", quirks: "ignores-deletion", events: deleted("size: s", "propagation: Foreground"), fails: "cleans-up: recreated ConfigMap"},
		{name: "the namespace", events: namespace},
		{name: "a role outlives the namespace", quirks: "untidy", events: namespace, fails: "cleans-up: extra ClusterRole"},
		{name: "a second object stays", events: events(create("role: true"), createNamed("shop-2", "role: true"), remove("Site", ""))},
		{name: "the object is created again", events: append(deleted("role: true, extra: true", ""), create("role: true"))},
		{name: "a referenced object goes first", events: events(token, create("secretName: token"), "delete: {kind: Secret, name: shops/token}"), exempt: oracle.InvalidInput},
	})
}

func TestRestartChangesNothing(t *testing.T) {
	testHistories(t, []historyCase{
		{name: "a correct operator", events: events(create("pod: zone-a, password: true"))},
		{name: "the operator misses that its pod is ready", quirks: "unwatched", events: events(create("pod: zone-a")),
			fails: "restart-changes-nothing: changed Site status.conditions.status"},
		{name: "it polls", quirks: "unwatched 10m", events: events(create("pod: zone-a"))},
		{name: "it backs off", quirks: "backs-off", events: events(create("size: s"), "name: a, mark: true", "name: b, mark: true")},
		{name: "it stamps times and generates a key", quirks: "stamps", events: events(create("size: s"))},
	})
}

// The first pod would stay on its Node, but the second finds none.
func TestTheReferenceCreatesARecreatedObjectAfterTheChangeOfANode(t *testing.T) {
	site, relabel := create("pod: zone-a"), patch("Node", "node-a", "metadata: {labels: {topology.kubernetes.io/zone: zone-z}}")
	testHistories(t, []historyCase{{name: "a correct operator", events: events(site, relabel, remove("Site", ""), site)}})
}
