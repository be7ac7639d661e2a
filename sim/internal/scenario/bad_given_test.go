package scenario_test

import "testing"

func TestBadGiven(t *testing.T) {
	testBad(t, []bad{
		{
			name: "given is a list",
			text: `given: []`,
			want: `story.yaml:1:8: given: expected a mapping, found a list`,
		},
		{
			name: "unknown fixture",
			text: `given: {fixtures: [base/two-node]}`,
			want: `story.yaml:1:20: unknown fixture "base/two-node" (did you mean "base/two-nodes"?)`,
		},
		{
			name: "fixture outside by dots",
			text: `
given:
  fixtures: [../secrets]`,
			want: `story.yaml:2:14: fixture "../secrets": expected a name below the folder fixtures of the scenario's tree, like base/two-nodes`,
		},
		{
			name: "fixture outside by root",
			text: `given: {fixtures: [/etc/passwd]}`,
			want: `story.yaml:1:20: fixture "/etc/passwd": expected a name below the folder fixtures of the scenario's tree, like base/two-nodes`,
		},
		{
			name: "fixture twice",
			text: `given: {fixtures: [base/two-nodes, base/two-nodes]}`,
			want: `story.yaml:1:36: fixture: "base/two-nodes" is listed twice`,
		},
		{
			name: "unknown fake",
			text: `given: {fakes: [kubelt]}`,
			want: `story.yaml:1:17: unknown fake "kubelt" (did you mean "kubelet"?); see vmreplay explain fakes`,
		},
		{
			name: "a fake to remove that does not exist",
			text: `given: {fakes: [kubelet, scheduler, -kubelt]}`,
			want: `story.yaml:1:37: unknown fake to remove "kubelt" (did you mean "kubelet"?); see vmreplay explain fakes`,
		},
		{
			name: "unknown setting",
			text: `given: {settings: {scheduler.latancy: 5ms}}`,
			want: `story.yaml:1:20: unknown setting "scheduler.latancy" (did you mean "scheduler.latency"?)`,
		},
		{
			name: "wrong value of a setting",
			text: `given: {settings: {scheduler.latency: fast}}`,
			want: `story.yaml:1:39: setting "scheduler.latency": expected a duration like 5ms, found "fast"`,
		},
		{
			name: "setting without a value",
			text: `given: {settings: {note: }}`,
			want: `story.yaml:1:26: setting "note": expected a value, found nothing`,
		},
		{
			name: "webhook with deny and patch",
			text: `given: {webhooks: [{name: a.example.com, deny: no, patch: "[]"}]}`,
			want: `story.yaml:1:52: "patch" cannot be combined with "deny": use only one of deny, patch or down to specify what the webhook answers`,
		},
		{
			name: "webhook that is listed twice",
			text: `given: {webhooks: [{name: a.example.com}, {name: a.example.com, down: true}]}`,
			want: `story.yaml:1:43: webhook "a.example.com" is listed twice: first at story.yaml:1:20`,
		},
		{
			name: "invalid webhook patch",
			text: `given: {webhooks: [{name: a.example.com, patch: "[{path: /a}]"}]}`,
			want: `story.yaml:1:49: patch: expected operations like {op: add, path: /metadata/labels/a, value: b}, found one without op`,
		},
		{
			name: "list of objects",
			text: "given: {objects: [{apiVersion: v1, kind: List, items: []}]}",
			want: `story.yaml:1:42: a List is not supported here: write its items as separate objects`,
		},
		{
			name: "object of an unknown kind",
			text: `given: {objects: [{apiVersion: v1, kind: Pode, metadata: {name: a, namespace: b}}]}`,
			want: `story.yaml:1:42: unknown kind "Pode" (did you mean "Node"?)`,
		},
		{
			name: "object of another version",
			text: `given: {objects: [{apiVersion: v2, kind: Pod, metadata: {name: a, namespace: b}}]}`,
			want: `story.yaml:1:32: the apiVersion of a Pod is v1, found v2`,
		},
		{
			name: "object without a namespace",
			text: `given: {objects: [{apiVersion: v1, kind: Pod, metadata: {name: a}}]}`,
			want: `story.yaml:1:57: a Pod is namespaced: expected the field "namespace"`,
		},
		{
			name: "cluster-scoped object with a namespace",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: {name: a, namespace: b}}]}`,
			want: `story.yaml:1:79: a Node is cluster-scoped: remove the namespace`,
		},
		{
			name: "empty object",
			text: `given: {objects: [{}]}`,
			want: `
story.yaml:1:19: an object needs the field "apiVersion"
story.yaml:1:19: an object needs the field "kind"
story.yaml:1:19: an object needs the field "metadata"`,
		},
		{
			name: "object without a name",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: {}}]}`,
			want: `story.yaml:1:58: the metadata of an object needs the field "name"`,
		},
		{
			name: "object is not a mapping",
			text: `given: {objects: [text]}`,
			want: `story.yaml:1:19: the object: expected a mapping, found the text "text"`,
		},
		{
			name: "metadata is not a mapping",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: a}]}`,
			want: `story.yaml:1:58: metadata: expected a mapping, found the text "a"`,
		},
		{
			name: "name of an object is a number",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: {name: 1}}]}`,
			want: `story.yaml:1:65: name: expected text, found the number 1`,
		},
		{
			name: "object already in a fixture",
			text: `
given:
  fixtures: [base/two-nodes]
  objects: [{apiVersion: v1, kind: Node, metadata: {name: node-b}}]`,
			want: `story.yaml:3:13: Node node-b is defined twice: first at fixtures/base/two-nodes.yaml:5:3`,
		},
		{
			name: "number that JSON cannot represent",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: {name: a}, x: .nan}]}`,
			want: `story.yaml:1:72: expected a JSON value, found the number .nan`,
		},
		{
			name: "tag that JSON lacks",
			text: `given: {objects: [{apiVersion: v1, kind: Node, metadata: {name: a}, x: !!binary aGk=}]}`,
			want: `story.yaml:1:72: expected a JSON value, found "aGk=" with the tag !!binary`,
		},
		{
			name: "duplicate field in an object",
			text: `
given:
  objects:
  - apiVersion: v1
    kind: Node
    metadata: {name: a}
    spec: {a: 1, a: 2}`,
			want: `story.yaml:6:18: field "a" appears twice: first on line 6`,
		},
		{
			name: "merge of a non-mapping",
			text: `given: {objects: [{<<: 5, apiVersion: v1, kind: Node, metadata: {name: a}}]}`,
			want: `story.yaml:1:24: expected a mapping to merge, found the number 5`,
		},
		{
			name: "settings are a list",
			text: `given: {settings: [note]}`,
			want: `story.yaml:1:19: settings: expected a mapping, found a list`,
		},
		{
			name: "merge of a list with a text",
			text: `given: {objects: [{<<: [a], apiVersion: v1, kind: Node, metadata: {name: a}}]}`,
			want: `story.yaml:1:25: expected a mapping to merge, found the text "a"`,
		},
	})
}
