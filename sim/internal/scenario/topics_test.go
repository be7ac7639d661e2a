package scenario_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// world is the scenario that the documentation examples are inserted into. The constant control
// adds metadata and verdicts that expect no variant to fail, so an example may replace the checks.
// The examples of metadata and verdicts need the constant failing instead.
const (
	world = `given:
  fixtures: [base/two-nodes]
  fakes: [scheduler, kubelet]
  settings: {kube-apiserver.replicas: 2}
controllers: [{name: web-controller, type: toy, replicas: 2, leaderElection: default/web}]
timeline: [{name: pod-bound, at: 1s, mark: true}]
until: 15m
expect: [{name: pod-runs, never: 'false'}]
`
	control = `metadata: {name: pod-bound-late, control: true}
verdicts: {green: [none, scheduling-retry, target-pod-retry, both, wake]}
`
	failing = `metadata: {name: pod-bound-late}
verdicts: {green: [scheduling-retry, target-pod-retry, both, wake], red: {none: [pod-runs]}}
`
)

// TestExamples loads the example of every topic as part of a scenario.
func TestExamples(t *testing.T) {
	for _, topic := range scenario.Topics(catalog()) {
		t.Run(topic.Family+"/"+topic.Name, func(t *testing.T) {
			switch {
			case !strings.HasSuffix(strings.TrimSpace(topic.Text), "."):
				t.Errorf("expected sentences, found %q", topic.Text)
			case topic.Example == "" && len(topic.Fields) == 0:
				return // a built-in check
			case !strings.Contains(topic.Example, topic.Name+":"):
				t.Fatalf("expected an example with %s, found\n%s", topic.Name, topic.Example)
			}
			around := world + control
			if topic.Name == "metadata" || topic.Name == "verdicts" {
				around = world + failing
			}
			text := with(split(with(base, around)), topic.Example)
			files := files(map[string]string{"pod-bound-late.yaml": text})
			if _, err := scenario.Load(files, "pod-bound-late.yaml", fixtureFiles(), catalog()); err != nil {
				t.Errorf("%v\n--- of\n%s", err, text)
			}
		})
	}
}
