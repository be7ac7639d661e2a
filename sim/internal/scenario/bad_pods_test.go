package scenario_test

import "testing"

func TestBadPods(t *testing.T) {
	testBad(t, []bad{
		{
			name: "no pattern",
			text: `given: {pods: {startWithout: ["a["]}}`,
			want: `story.yaml:1:31: startWithout: expected a name, or a pattern such as "*-tls", found "a["`,
		},
		{
			name: "more than startWithout for all pods",
			text: `given: {pods: {startWithout: [a], ready: never}}`,
			want: `story.yaml:1:15: an entry of pods needs the field "match"`,
		},
		{
			name: "pods that are not selected",
			text: `given: {pods: {pull: never}}`,
			want: `story.yaml:1:15: an entry of pods needs the field "match"`,
		},
		{
			name: "a pull without after",
			text: `given: {pods: {image: db, pull: 30s}}`,
			want: `story.yaml:1:33: pull: expected "after 5s" or "never", found "30s"`,
		},
		{
			name: "a stop in the past",
			text: `given: {pods: [{image: db, stops: after -1s}]}`,
			want: `story.yaml:1:35: stops: expected "after 5s" or "never", found "after -1s"`,
		},
		{
			name: "init is a list",
			text: `given: {pods: {image: db, init: []}}`,
			want: `story.yaml:1:33: init: expected a mapping, found a list`,
		},
		{
			name: "unhealthy is a list",
			text: `given: {pods: {image: db, unhealthy: []}}`,
			want: `story.yaml:1:38: unhealthy: expected a mapping, found a list`,
		},
	})
}
