package runquery

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

type terminatingOrder struct{ engine.Revision }

func (terminatingOrder) Ref() engine.Ref { return engine.Ref{Kind: "Order", Name: "one"} }

func (terminatingOrder) Content() map[string]any {
	return map[string]any{"metadata": map[string]any{"deletionTimestamp": "now", "finalizers": []any{"keep"}}}
}

func TestASurplusObjectNamesItsFinalizer(t *testing.T) {
	held := []engine.Revision{terminatingOrder{}, terminatingOrder{}}
	racestest.ExpectEqual(t, "clause", heldDeletion(held, nil), ", and the deletion of one waits for the finalizer keep")
	racestest.ExpectEqual(t, "clause if a passing run has such an object", heldDeletion(held, held[:1]), "")
}

type objectWithData struct{ racestest.ModelObject }

func (o objectWithData) Content() map[string]any {
	return map[string]any{"data": map[string]any{"password": o.Value}}
}

func TestADifferenceHidesTheDataOfASecret(t *testing.T) {
	for kind, isShown := range map[string]bool{"ConfigMap": true, "Secret": false} {
		with := func(value string) []engine.Revision {
			return []engine.Revision{objectWithData{racestest.ModelObject{Object: engine.Ref{Kind: kind, Name: "login"}, Value: value}}}
		}
		text := fieldDifference(with("swordfish"), with("sesame"))
		racestest.ExpectEqual(t, text+": names the field", strings.Contains(text, "data.password"), true)
		racestest.ExpectEqual(t, text+": shows a value", strings.Contains(text, "swordfish") || strings.Contains(text, "sesame"), isShown)
	}
}

// An objectWithConditions has a condition for each word of its value, such as "Ready=True".
type objectWithConditions struct{ racestest.ModelObject }

func (o objectWithConditions) Content() map[string]any {
	var conditions []any
	for word := range strings.SplitSeq(o.Value, ",") {
		name, status, _ := strings.Cut(word, "=")
		conditions = append(conditions, map[string]any{"type": name, "status": status})
	}
	return map[string]any{"status": map[string]any{"conditions": conditions}}
}

func TestOnlyADifferenceThatTheTestLooksAtCounts(t *testing.T) {
	run := func(order, pod, readKind string) *suite.TestRun {
		r := runOfWrites("test Secret web A=1; controller Order web " + order + "; controller Pod web " + pod)
		for _, w := range r.Operations {
			w.Changes[0].After = objectWithConditions{w.Changes[0].After.(racestest.ModelObject)}
		}
		read := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: engine.Ref{Kind: readKind}, Origin: &wire.Origin{Actor: wire.ActorTest}}
		r.Operations = append(r.Operations, read)
		return r
	}
	const usual = "Ready=True,Synced=False"
	for name, c := range map[string]struct {
		order, pod        string
		isSeen, endsAlike bool
	}{
		"another order of conditions": {"Synced=False,Ready=True", usual, false, true},
		"swapped values":              {"Synced=True,Ready=False", usual, true, false},
		"a kind that is not read":     {usual, "Ready=False", false, false},
	} {
		failing := run(c.order, c.pod, "Order")
		passing := run(usual, usual, "Order")
		racestest.ExpectEqual(t, name+": is seen", SeesDifference(failing, passing), c.isSeen)
		racestest.ExpectEqual(t, name+": ends alike", EndAlike(failing, passing), c.endsAlike)
		racestest.ExpectEqual(t, name+": differs for the ID", StateDifference(failing, passing) != "", true)
	}
}

func TestADifferenceNamesTheItemsOfAList(t *testing.T) {
	with := func(conditions string) []engine.Revision {
		return []engine.Revision{objectWithConditions{racestest.ModelObject{Object: engine.Ref{Kind: "Order", Name: "web"}, Value: conditions}}}
	}
	for conditions, want := range map[string]string{
		"Held=True,Paid=True,Sent=True": "status.conditions of Order web has the surplus item Held",
		"Sent=True":                     "status.conditions of Order web lacks the item Paid",
		"Paid=False,Sent=True":          "status.conditions[0].status of Order web is False instead of True",
	} {
		racestest.ExpectEqual(t, conditions, fieldDifference(with(conditions), with("Paid=True,Sent=True")), want)
	}
}
