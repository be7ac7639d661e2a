package oracle

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestAnIdleTwinIsReported(t *testing.T) {
	before, after := endOf(t, "user Site s | op ConfigMap c"), endOf(t, "user Site s | op ConfigMap c data: {key: first}")
	for _, test := range []struct {
		name string
		// edits are the surveyed fields. The value of one that begins with + reaches a child.
		edits string
		// effective is a value of an idle field that changes something after all.
		effective string
		want      []string
	}{
		{name: "the twin and a neighbour land", edits: "agent.zone +agent.image +server.zone", want: []string{"spec.agent.zone"}},
		{name: "in another order", edits: "+server.zone +agent.image agent.zone +agent.port", want: []string{"spec.agent.zone"}},
		{name: "the whole block is idle", edits: "agent.zone agent.image +server.zone"},
		{name: "the twin is idle too", edits: "agent.zone +agent.image server.zone"},
		{name: "the namesake has another declaration", edits: "agent.zone +agent.image +other.zone"},
		{name: "the first value is the default", edits: "agent.zone +agent.image +server.zone", effective: "second"},
	} {
		var got []string
		task := &PlanTask{
			Try: func(h action.History) TryResult {
				if c := h.Steps[0].Action.(action.Edit).Changes[0]; c.Value != test.effective {
					return TryResult{Found: []state.Difference{{Field: c.Path.String(), Change: ignoredField}}}
				}
				return TryResult{}
			},
			Report: func(e BreachEvidence) { got = append(got, e.Difference.Field) },
		}
		s := twinSurvey{fieldAuditor: &fieldAuditor{Pass: &Pass{
			Subject: siteWith(t, ""),
			Spawn:   func(_ action.Priority, run func(*PlanTask)) { run(task) },
			UseOf: func(p delta.Path) FieldFacts {
				return FieldFacts{Declared: CodeLine{File: p[2].Key + ".go", Number: strings.Count(p[1].Key, "other")}}
			},
		}}}
		for edit := range strings.FieldsSeq(test.edits) {
			name, lands := strings.CutPrefix(edit, "+")
			path, end := delta.PathOf(strings.Split("spec."+name, ".")...), before
			if lands {
				end = after
			}
			s.note(&delta.FieldChanges{Path: path, Values: []delta.FieldChange{{Path: path, Value: "first"}, {Path: path, Value: "second"}}}, before, end)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
