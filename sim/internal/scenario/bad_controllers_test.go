package scenario_test

import "testing"

func TestBadControllers(t *testing.T) {
	testBad(t, []bad{
		{
			name: "name that is not a DNS label",
			text: `controllers: [{name: "a b", type: toy}]`,
			want: `story.yaml:1:22: a process name must be a DNS label such as web-controller: ` + notALabel,
		},
		{
			name: "reserved name",
			text: `controllers: [{name: user, type: toy}]`,
			want: `story.yaml:1:22: the process name "user" is reserved: choose another name`,
		},
		{
			name: "arguments for a built-in controller",
			text: `controllers: [{name: ctl, type: toy, args: [--gears]}]`,
			want: `story.yaml:1:15: args and env: expected a controller from a source tree, found the type toy`,
		},
		{
			name: "no controller",
			text: `controllers: []`,
			want: `story.yaml:1:14: controllers: expected at least one, found none`,
		},
		{
			name: "unknown type of controller",
			text: `controllers: [{name: ctl, type: toi}]`,
			want: `story.yaml:1:33: unknown type of controller "toi" (did you mean "toy"?)`,
		},
		{
			name: "controller without a type",
			text: `controllers: [{name: ctl}]`,
			want: `story.yaml:1:15: the controller does not specify what it runs: expected type or tree`,
		},
		{
			name: "two types of controllers",
			text: `
controllers:
- {name: ctl, type: toy}
- {name: other, type: other}`,
			want: `story.yaml:3:3: a scenario tests the variants of one controller type, but other has type other and ctl has type toy: set variant on one of them`,
		},
		{
			name: "unknown variant of a controller",
			text: `
controllers:
- {name: ctl, type: toy}
- {name: other, type: toy, variant: nonne}`,
			want: `story.yaml:3:37: unknown variant "nonne" (did you mean "none"?)`,
		},
		{
			name: "all controllers pinned",
			text: `controllers: [{name: ctl, type: toy, variant: none}]`,
			want: `story.yaml:1:15: every controller is pinned to a variant: remove variant from the controller under test`,
		},
		{
			name: "two controllers of one name",
			text: `
controllers:
- {name: ctl, type: toy}
- {name: ctl, type: toy}`,
			want: `story.yaml:3:10: the process "ctl" is declared twice: first on line 2`,
		},
		{
			name: "controller with the name of a fake",
			text: `
controllers: [{name: kubelet, type: toy}]
given: {fakes: [kubelet]}`,
			want: `story.yaml:1:22: the process name "kubelet" is already used by a fake`,
		},
		{
			name: "too many replicas",
			text: `controllers: [{name: ctl, type: toy, replicas: 11}]`,
			want: `story.yaml:1:48: replicas: expected at most 10, found 11`,
		},
		{
			name: "a replica with the name of another process",
			text: `
controllers:
- {name: ctl, type: toy, replicas: 2}
- {name: ctl-2, type: toy}`,
			want: `story.yaml:3:10: the process "ctl-2" is declared twice: first on line 2`,
		},
		{
			name: "a lease without a namespace",
			text: `controllers: [{name: ctl, type: toy, leaderElection: ctl}]`,
			want: `story.yaml:1:54: a Lease is namespaced: expected "namespace/name", found "ctl"`,
		},
		{
			name: "leaderOnly with an unknown lease",
			text: `
controllers: [{name: ctl, type: toy, leaderElection: default/ctl}]
expect: [{name: fine, leaderOnly: default/clt}]`,
			want: `story.yaml:2:35: unknown leaderElection lease "default/clt" (did you mean "default/ctl"?)`,
		},
		{
			name: "stale read with one API server",
			text: `schedule: [{point: "ctl: list Pod #1", stale: 5s}]`,
			want: `story.yaml:1:40: stale: a stale read needs several kube-apiserver replicas: expected kube-apiserver.replicas: 2 in given.settings`,
		},
		{
			name: "steal without leader election",
			text: `schedule: [{point: "ctl: list Pod #1", steal: true}]`,
			want: `story.yaml:1:40: steal: no controller uses leader election: expected one with replicas and leaderElection`,
		},
		{
			name: "clock skew of zero",
			text: `schedule: [{point: "ctl: start #1", clock: 0s}]`,
			want: `story.yaml:1:44: clock: expected an offset like 30s or -30s, found "0s"`,
		},
		{
			name: "reset combined with stale",
			text: `
given: {settings: {kube-apiserver.replicas: 2}}
schedule: [{point: "ctl: list Pod #1", stale: 5s, reset: true}]`,
			want: `story.yaml:2:51: "reset" cannot be combined with "stale": a fault has one effect and an optional delay`,
		},
		{
			name: "delay for an unknown process",
			text: `informerDelays: [{process: ctrl, kind: Pod, lag: 1s}]`,
			want: `story.yaml:1:28: unknown process "ctrl" (did you mean "ctl"?)`,
		},
		{
			name: "empty informer delay",
			text: `informerDelays: [{}]`,
			want: `
story.yaml:1:18: the informer delay does not specify what happens to the informer: expected lag or hold
story.yaml:1:18: the informer delay needs the field "kind"
story.yaml:1:18: the informer delay needs the field "process"`,
		},
		{
			name: "delay with lag and hold",
			text: `informerDelays: [{process: ctl, kind: Pod, lag: 1s, hold: {from: 1s}}]`,
			want: `story.yaml:1:53: "hold" cannot be combined with "lag": use only one of lag or hold to specify what happens to the informer`,
		},
		{
			name: "delay for a key without a namespace",
			text: `informerDelays: [{process: ctl, kind: Pod, object: target, lag: 1s}]`,
			want: `story.yaml:1:52: a Pod is namespaced: expected "namespace/name", found "target"`,
		},
		{
			name: "two lags of one informer",
			text: `
informerDelays:
- {process: ctl, kind: Pod, lag: 1s}
- {process: ctl, kind: Pod, lag: 2s}`,
			want: `story.yaml:3:3: this informer already has a lag, on line 2`,
		},
		{
			name: "hold that ends before it begins",
			text: `informerDelays: [{process: ctl, kind: Pod, hold: {from: 5s, until: 2s}}]`,
			want: `story.yaml:1:68: a hold must end after it begins: until is 2s, from is 5s`,
		},
		{
			name: "hold from an unknown event until beyond the end",
			text: `informerDelays: [{process: ctl, kind: Pod, hold: {from: drained, until: 2m}}]`,
			want: `
story.yaml:1:57: unknown event "drained": none is defined
story.yaml:1:73: until: 2m is beyond the end of the run: until is 1m`,
		},
		{
			name: "delay that names a fake instead of its process",
			text: `
informerDelays: [{process: scheduler, kind: Pod, lag: 1s}]
given: {fakes: [scheduler, kubelet]}`,
			want: `story.yaml:1:28: unknown process "scheduler": expected ctl, kube-scheduler or kubelet`,
		},
	})
}

const notALabel = `a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')`
