package scenario_test

import "testing"

func TestBadVerdicts(t *testing.T) {
	testBad(t, []bad{
		{
			name: "red because nothing happened",
			text: `verdicts: {green: [none, scheduling-retry, target-pod-retry, both], red: {wake: [timeline]}}`,
			want: `story.yaml:1:82: unknown check "timeline": expected fine, hot-loop, no-exit, no-forbidden, no-leak, no-panic or unserved`,
		},
		{
			name: "control with a red variant",
			text: `metadata: {name: story, control: true}`,
			want: `story.yaml:1:34: every variant must pass a control scenario, but the verdicts expect none to fail`,
		},
		{
			name: "unknown variant in the verdicts",
			text: `verdicts: {green: [scheduling-retry, target-pod-retry, both, waka], red: {none: [fine]}}`,
			want: `story.yaml:1:62: unknown variant "waka" (did you mean "wake"?)`,
		},
		{
			name: "variant without a verdict",
			text: `verdicts: {green: [scheduling-retry, both, wake], red: {none: [fine]}}`,
			want: `story.yaml:1:11: variant "target-pod-retry" has no verdict: list it under verdicts.green (expected to pass) or verdicts.red (expected to fail)`,
		},
		{
			name: "variant with two verdicts",
			text: `verdicts: {green: [none, scheduling-retry, target-pod-retry, both, wake], red: {none: [fine]}}`,
			want: `story.yaml:1:81: variant "none" already has a verdict, on line 1`,
		},
		{
			name: "unknown check in the verdicts",
			text: `verdicts: {green: [scheduling-retry, target-pod-retry, both, wake], red: {none: [find, no-leek]}}`,
			want: `
story.yaml:1:82: unknown check "find" (did you mean "fine"?)
story.yaml:1:88: unknown check "no-leek" (did you mean "no-leak"?)`,
		},
		{
			name: "red without a check",
			text: `verdicts: {green: [scheduling-retry, target-pod-retry, both, wake], red: {none: []}}`,
			want: `story.yaml:1:75: variant "none" is red but lists no failing check: name at least one`,
		},
		{
			name: "red is a list",
			text: `verdicts: {green: [scheduling-retry, target-pod-retry, both, wake], red: [none]}`,
			want: `story.yaml:1:74: red: expected a mapping of variants to lists of checks, found a list`,
		},
	})
}
