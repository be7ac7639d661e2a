package faults

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

func TestAnswers(t *testing.T) {
	r := searched(t, "none", Options{Budget: 8, First: true})
	f := &r.Findings[0]
	f.Code = cause.Suspects{{What: "Call stack", At: []string{"web.go:7 serve"}}}
	f.Why = append(f.Why, f.Code.Tell()...)
	a := r.Answers(f, []report.Check{{Name: "is-served", File: "web.yaml", Line: 46, At: time.Second}}, "known.yaml")
	for want, in := range map[string]any{
		"is-served (web.yaml:46) fails at 1s, when web-controller sees the new Pod": a.Why,
		"is new: known.yaml":            a.Since,
		"no baseline file":              r.Answers(f, nil, "").Since,
		"when the cache receives a Pod": a.Change,
		"web.go:7 serve":                a.Change,
	} {
		if !strings.Contains(fmt.Sprint(in), want) {
			t.Errorf("want %q in %v", want, in)
		}
	}
	if strings.Contains(fmt.Sprint(a.Why), "web.go") {
		t.Errorf("the code is listed twice: %v", a.Why)
	}
	entry := a.Change[len(a.Change)-1].Lines[0]
	const head = "apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n  "
	all, err := finding.ReadBaseline(scenarioFile(t, head+strings.NewReplacer("WHY", "harmless", "WHO", "ann").Replace(entry)))
	if r.Compare(all); err != nil || r.New() > 0 {
		t.Errorf("%s does not make it known: %v", entry, err)
	}
}
