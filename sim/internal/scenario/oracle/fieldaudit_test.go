package oracle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestUnreadFieldsOfACostlySubjectShareAHistory(t *testing.T) {
	s := siteWith(t, "")
	for _, name := range []string{"color", "shape", "weight"} {
		path := delta.PathOf("spec", name)
		s.Fields = append(s.Fields, delta.FieldChanges{Path: path, Values: []delta.FieldChange{{Path: path, Value: "first"}}})
	}
	for _, test := range []struct {
		costly bool
		// effective is a field that changes something, although the source does not show that.
		effective string
		want      []string
	}{
		{true, "", []string{"try color shape weight", "report color", "report shape", "report weight"}},
		{true, "shape", []string{"try color shape weight", "try color", "report color", "try shape", "try weight", "report weight"}},
		{false, "", []string{"try color", "report color", "try shape", "report shape", "try weight", "report weight"}},
	} {
		var got []string
		note := func(verb string, h action.History) (o TryResult) {
			isIdle := true
			for _, c := range h.Changes() {
				verb, isIdle = verb+" "+c.Path[1].Key, isIdle && c.Path[1].Key != test.effective
				o.Found = append(o.Found, state.Difference{Field: c.Path.String(), Change: ignoredField})
			}
			if got = append(got, verb); !isIdle {
				return TryResult{}
			}
			return o
		}
		task := &PlanTask{Try: func(h action.History) TryResult { return note("try", h) }, Report: func(e BreachEvidence) { note("report", e.History) }}
		a := fieldAuditor{Pass: &Pass{
			Subject: s, Costly: test.costly,
			Spawn: func(_ action.Priority, run func(*PlanTask)) { run(task) },
			UseOf: func(p delta.Path) FieldFacts {
				return FieldFacts{Unread: true, Declared: CodeLine{File: p[1].Key + ".go"}}
			},
		}}
		a.planUnread(action.Urgent)
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("costly %t, effective %q (-want +got):\n%s", test.costly, test.effective, diff)
		}
	}
}

func TestTheTitleNamesTheFieldOfAnItem(t *testing.T) {
	f := &delta.FieldChanges{Path: append(delta.PathOf("spec", "plugins"), delta.Segment{Item: true}, delta.Segment{Key: "checksum"})}
	e := BreachEvidence{Difference: state.Difference{Object: engine.Ref{Kind: "Site"}, Field: "spec.plugins", Change: ignoredField}}
	if got, want := titledAfter(f, e).Title, "the field spec.plugins[0].checksum of the Site has no effect"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestADescriptionOnlyMakesAnUnreadFieldDoubtful(t *testing.T) {
	s, got := siteWith(t, ""), map[string]bool{}
	for name, description := range map[string]string{"plain": "The color.", "memory": "The memory that is reserved for future pods."} {
		path := delta.PathOf("spec", name)
		s.Fields = append(s.Fields, delta.FieldChanges{Path: path, Description: description, Values: []delta.FieldChange{{Path: path, Value: "first"}}})
	}
	task := &PlanTask{
		Try: func(h action.History) TryResult {
			return TryResult{Found: []state.Difference{{Field: h.Paths()[0], Change: ignoredField}}}
		},
		Report: func(e BreachEvidence) { got[e.Difference.Field] = e.Excuse.Needs != "" },
	}
	(&fieldAuditor{Pass: &Pass{
		Subject: s, Spawn: func(_ action.Priority, run func(*PlanTask)) { run(task) },
		UseOf: func(p delta.Path) FieldFacts {
			return FieldFacts{Unread: true, Declared: CodeLine{File: p[1].Key + ".go"}}
		},
	}}).planUnread(action.Urgent)
	if diff := cmp.Diff(map[string]bool{"spec.plain": false, "spec.memory": true}, got); diff != "" {
		t.Errorf("whether each finding has an excuse (-want +got):\n%s", diff)
	}
}
