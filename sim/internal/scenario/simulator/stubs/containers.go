package stubs

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// Exec answers a command in a pod from given.applications or given.exec. If nothing matches, it
// records advice and returns nil.
func (s *ScenarioStubs) Exec(pod map[string]any, command []string) any {
	text := strings.Join(command, " ")
	s.Use.Ask(text)
	if result := s.applications.exec(pod, command); result != nil {
		return result
	}
	for _, e := range s.given.Exec {
		if selects(e.Match, pod) && wildcard.Match(e.Command, text) {
			s.Use.Answer(e.Pos)
			return map[string]any{"stdout": e.Stdout, "stderr": e.Stderr, "exitCode": e.ExitCode}
		}
	}
	if r := []rune(text); len(r) > 60 { // shorten a long command, such as a script, to a prefix pattern
		text = string(r[:50]) + "*"
	}
	s.recordMissingStub(run.UnansweredExec, text)
	return nil
}

// recordMissingStub adds advice about an exec or log request that no stub answered, once for each
// command or container.
func (s *ScenarioStubs) recordMissingStub(kind run.AdviceKind, subject string) {
	if !slices.ContainsFunc(s.missingStubs, func(a run.Advice) bool { return a.Kind == kind && a.Subject == subject }) {
		s.missingStubs = append(s.missingStubs, run.Advice{Kind: kind, Subject: subject})
	}
}

// Log returns a container's log from given.logs. If no stub matches, it records advice and returns
// "".
func (s *ScenarioStubs) Log(pod map[string]any, container string) string {
	for _, l := range s.given.Logs {
		if selects(l.Match, pod) && (l.Container == "" || l.Container == container) {
			s.Use.Answer(l.Pos)
			return l.Text
		}
	}
	s.recordMissingStub(run.UnansweredLog, container)
	return ""
}

// Every request to a stub is matched against the same few selectors.
var parsedSelectors memo.Memo[string, labels.Selector]

func selects(match string, pod map[string]any) bool {
	selector, err := parsedSelectors.Get(match, func() (labels.Selector, error) { return labels.Parse(match) })
	of := unstructured.Unstructured{Object: pod}
	return err == nil && selector.Matches(labels.Set(of.GetLabels()))
}
