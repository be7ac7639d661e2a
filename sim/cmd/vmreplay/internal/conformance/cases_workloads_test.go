package conformance

import (
	"fmt"
	"strings"
)

// otherWorkloads are the cases besides the combinations of longRunning workloads and actions: Jobs,
// and objects that select the pods of others.
var otherWorkloads = []workload{
	job("one-pod", "", "", ""),
	job("three-pods-two-at-a-time", "", "completions: 3, parallelism: 2,", ""),
	job("any-pod-will-do", "", "parallelism: 2,", ""),
	job("no-pod-at-a-time", "", "parallelism: 0,", ""),
	job("indexed", "", "completions: 3, parallelism: 3, completionMode: Indexed,", ""),
	job("indexed-and-one-suffices", "", "completions: 2, parallelism: 1, completionMode: Indexed, successPolicy: {rules: [{succeededIndexes: \"0\"}]},", ""),
	job("given-up", "{match: case=NS, fails: {after: 1s}}", "backoffLimit: 0,", ""),
	job("given-up-at-second-try", "{match: case=NS, fails: {after: 1s}}", "backoffLimit: 1,", ""),
	job("indexes-given-up", "{match: case=NS, fails: {after: 1s}}", "completions: 2, parallelism: 2, completionMode: Indexed, backoffLimitPerIndex: 0,", ""),
	job("too-many-indexes-given-up", "{match: case=NS, fails: {after: 1s}}", "completions: 3, parallelism: 1, completionMode: Indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 0,", ""),
	job("exit-code-ends-it", "{match: case=NS, fails: {exitCode: 42, after: 1s}}", "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]},", ""),
	job("exit-code-is-ignored", "{match: case=NS, fails: {exitCode: 42, after: 1s, times: 1}}", "backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [42]}}]}, activeDeadlineSeconds: 30,", ""),
	job("suspended", "", "suspend: true,", ""),
	job("resumed", "", "suspend: true,", "{at: ACTED, patch: {kind: Job, name: NS/ID, merge: {spec: {suspend: false}}}}"),
	job("suspended-while-it-runs", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "", "{at: ACTED, patch: {kind: Job, name: NS/ID, merge: {spec: {suspend: true}}}}"),
	job("more-at-a-time", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "completions: 4, parallelism: 1,", "{at: ACTED, patch: {kind: Job, name: NS/ID, merge: {spec: {parallelism: 3}}}}"),
	job("too-late", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "activeDeadlineSeconds: 10,", ""),
	job("goes-after-its-end", "", "ttlSecondsAfterFinished: 10,", ""),
	job("deleted-in-the-background", "", "", "{at: ACTED, delete: {kind: Job, name: NS/ID, propagation: Background}}"),
	job("deleted-in-the-foreground", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "", "{at: ACTED, delete: {kind: Job, name: NS/ID, propagation: Foreground}}"),
	job("deleted-without-its-pods", "", "", "{at: ACTED, delete: {kind: Job, name: NS/ID, propagation: Orphan}}"),
	job("pod-deleted", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "", "{at: ACTED, delete: {kind: Pod, selector: case=NS}}"),
	job("pod-deleted-and-replaced-when-gone", "{match: case=NS, fails: {exitCode: 0, after: 10m}}", "podReplacementPolicy: Failed,", "{at: ACTED, delete: {kind: Pod, selector: case=NS}}"),

	{name: "cronjob-suspended", events: `{at: CREATED, apply: {apiVersion: batch/v1, kind: CronJob, metadata: {namespace: NS, name: ID}, spec: {schedule: "* * * * *", suspend: true, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: c}]}}}}}}}`},

	{name: "service", events: service("") + two},
	{name: "service-without-address", events: service("clusterIP: None,") + two},
	{name: "service-of-pods-that-are-not-ready", pods: "{match: case=NS, ready: never}", events: service("") + two},
	{name: "service-of-pods-ready-or-not", pods: "{match: case=NS, ready: never}", events: service("publishNotReadyAddresses: true,") + two},
	{name: "service-without-pods", events: service("")},
	{name: "service-of-others", events: service("") + two + "\n{at: ACTED, patch: {kind: Service, name: NS/ID, merge: {spec: {selector: {case: other}}}}}"},
	{name: "service-deleted", events: service("") + two + "\n{at: ACTED, delete: {kind: Service, name: NS/ID}}"},
	{name: "service-of-fewer-pods", events: service("") + two + "\n{at: ACTED, patch: {kind: ReplicaSet, name: NS/ID, merge: {spec: {replicas: 1}}}}"},

	{name: "budget-of-one", events: disruption("minAvailable: 1") + two},
	{name: "budget-of-all", events: disruption("minAvailable: 100%") + two},
	{name: "budget-for-one-away", events: disruption("maxUnavailable: 1") + two},
	{name: "budget-of-pods-that-are-not-ready", pods: "{match: case=NS, ready: never}", events: disruption("minAvailable: 1") + two},
	{name: "budget-without-pods", events: disruption("minAvailable: 1")},
	{name: "budget-edited", events: disruption("minAvailable: 1") + two + "\n{at: ACTED, patch: {kind: PodDisruptionBudget, name: NS/ID, merge: {spec: {minAvailable: 2}}}}"},

	{name: "pod-is-adopted", events: bare + "\n{at: ACTED, apply: " + longRunning[4].object + "}"},
	{name: "pod-is-released", events: bare + "\n{at: ACTED, apply: " + longRunning[4].object + "}\n{at: AGAIN, patch: {kind: Pod, name: NS/bare, merge: {metadata: {labels: {case: other}}}}}"},
	{name: "dependent-of-missing-owner", events: `{at: CREATED, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NS, name: ID, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: gone, uid: 6f1c1e5e-7d0c-4f0e-9d3c-0d5e1f2a3b4c}]}}}`},
	{name: "namespace-deleted", events: deploy("") + "\n{at: ACTED, delete: {kind: Namespace, name: NS}}"},
	{name: "namespace-deleted-where-a-finalizer-holds", events: held + "\n{at: ACTED, delete: {kind: Namespace, name: NS}}"},
	{name: "namespace-goes-with-the-last-finalizer", events: held + "\n{at: ACTED, delete: {kind: Namespace, name: NS}}\n{at: AGAIN, patch: {kind: ConfigMap, name: NS/held, merge: {metadata: {finalizers: null}}}}"},
	{name: "namespace-deleted-where-a-pod-stays", events: heldPod + "\n" + held + "\n{at: ACTED, delete: {kind: Namespace, name: NS}}"},
	{name: "namespace-goes-with-the-last-pod", events: heldPod + "\n" + member("a", "") + "\n{at: ACTED, delete: {kind: Namespace, name: NS}}\n{at: AGAIN, patch: {kind: Pod, name: NS/held, merge: {metadata: {finalizers: null}}}}"},

	{name: "quota", events: quota + three},
	{name: "quota-raised", events: quota + three + "\n{name: ID, at: AGAIN, patch: {kind: ResourceQuota, name: NS/ID, merge: {spec: {hard: {pods: \"5\"}}}}}" +
		"\n{once: ID, after: 2s, patch: {kind: ReplicaSet, name: NS/ID, merge: {spec: {replicas: 4}}}}"}, // the patch triggers a reconcile, skipping the controller's long backoff after a quota rejection
	{name: "quota-after-pods", events: strings.TrimSpace(two) + "\n" + strings.Replace(quota, "CREATED", "ACTED", 1)},
	{name: "quota-of-less", events: quota + three + "\n{at: AGAIN, patch: {kind: ReplicaSet, name: NS/ID, merge: {spec: {replicas: 1}}}}"},

	{name: "node-not-ready", events: node + "\n" + unready},
	{name: "node-ready-again", events: node + "\n" + unready + "\n" + strings.NewReplacer("ACTED", "AGAIN", `"False"`, `"True"`).Replace(unready)},
	{name: "node-under-pressure", events: node + "\n" + strings.Replace(unready, `status: "False"}`, `status: "True"}, {type: MemoryPressure, status: "True"}`, 1)},
	{name: "node-cordoned", events: node + "\n{at: ACTED, cordon: NS}"},
	{name: "node-uncordoned", events: node + "\n{at: ACTED, cordon: NS}\n{at: AGAIN, uncordon: NS}"},
	{name: "node-missing", events: strings.Replace(heldPod, "spec: {", "spec: {nodeName: missing, ", 1)},
	{name: "node-drained", events: node + "\n{at: ACTED, drain: NS}"},
	{name: "node-drained-within-a-budget", events: disruption("minAvailable: 1") + "\n" + strings.Replace(node, "name: stays}", "name: stays, labels: {case: NS}}", 1) + "\n{at: ACTED, drain: NS}"},
	{name: "node-tainted", events: node + "\n{at: ACTED, patch: {kind: Node, name: NS, merge: {spec: {taints: [{key: case, effect: NoSchedule}, {key: away, effect: NoExecute}]}}}}"},

	{name: "deployment-paused", events: deploy("paused: true,")},
	{name: "deployment-resumed", events: deploy("paused: true,") + "\n{at: ACTED, patch: {kind: Deployment, name: NS/ID, merge: {spec: {paused: false}}}}"},
	{name: "deployment-paused-before-new-image", events: deploy("") + "\n{at: ACTED, patch: {kind: Deployment, name: NS/ID, merge: {spec: {paused: true}}}}\n" +
		strings.ReplaceAll(strings.ReplaceAll(newImage, "KIND", "Deployment"), "ACTED", "AGAIN")},
	{name: "deployment-makes-no-progress", pods: "{match: case=NS, ready: never}", events: deploy("progressDeadlineSeconds: 10,")},
	{name: "deployment-crashes", pods: "{match: case=NS, fails: {after: 1m}}", events: deploy("")},
	{name: "two-deployments-of-one-selector", events: deploy("") + "\n" + strings.Replace(deploy(""), "name: ID}", "name: other}", 1)},
}

// two creates a ReplicaSet with two pods.
var two = "\n{at: CREATED, apply: " + longRunning[4].object + "}"

// three creates a ReplicaSet with three pods, after the controllers have seen the earlier objects.
var three = "\n{at: ACTED, apply: " + longRunningObject("apps/v1", "ReplicaSet", "replicas: 3,") + "}"

const bare = `{at: CREATED, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: NS, name: bare, labels: {case: NS}}, spec: {containers: [{name: c, image: "c:1"}]}}}`

const held = `{at: CREATED, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: NS, name: held, finalizers: [example.com/held]}}}`

const heldPod = `{at: CREATED, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: NS, name: held, finalizers: [example.com/held]}, spec: {containers: [{name: c, image: c}]}}}`

const quota = `{at: CREATED, apply: {apiVersion: v1, kind: ResourceQuota, metadata: {namespace: NS, name: ID}, spec: {hard: {pods: "2", count/replicasets.apps: "4"}}}}`

// node creates a node for the pods of its case only. One pod tolerates everything, one tolerates a
// not-ready node for five seconds, and one has the default tolerations.
var node = `{at: CREATED, apply: {apiVersion: v1, kind: Node, metadata: {name: NS}, spec: {taints: [{key: case, effect: NoSchedule}]}, status: {conditions: [{type: Ready, status: "True"}, {type: MemoryPressure, status: "False"}]}}}` +
	onNode("stays", "{operator: Exists}") + onNode("goes", "{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 5}") + onNode("plain", "")

func onNode(name, toleration string) string {
	return "\n{at: CREATED, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: NS, name: " + name + "}, spec: {nodeName: NS, tolerations: [" + toleration + "], containers: [{name: c, image: c}]}}}"
}

const unready = `{at: ACTED, patch: {kind: Node, name: NS, subresource: status, merge: {status: {conditions: [{type: Ready, status: "False"}]}}}}`

func job(name, pods, spec, events string) workload {
	return workload{name: "job-" + name, pods: pods, events: strings.TrimSpace("{at: CREATED, apply: {apiVersion: batch/v1, kind: Job, metadata: {namespace: NS, name: ID}, spec: {" + spec + " " +
		fmt.Sprintf(template, "restartPolicy: Never,") + "}}}\n" + events)}
}

func service(spec string) string {
	return "{at: CREATED, apply: {apiVersion: v1, kind: Service, metadata: {namespace: NS, name: ID}, spec: {" + spec + " selector: {case: NS}, ports: [{port: 80}]}}}"
}

func disruption(spec string) string {
	return "{at: CREATED, apply: {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {namespace: NS, name: ID}, spec: {selector: {matchLabels: {case: NS}}, " + spec + "}}}"
}

func deploy(spec string) string {
	return "{at: CREATED, apply: " + longRunningObject("apps/v1", "Deployment", spec) + "}"
}
