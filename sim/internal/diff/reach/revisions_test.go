package reach

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

func TestASavedScenarioHasOnlyWhatItsSetupLacks(t *testing.T) {
	const setup = `
kind: App
given: {fakes: cluster, settings: {a: 1}, objects: [{kind: Node}]}
controllers: [{name: operator, type: tree}]
timeline: [{at: 20s, apply: {kind: Secret, metadata: {name: usual}}}, {at: 20s, apply: {kind: Secret, metadata: {name: late}}}]`
	const scenario = `
given: {fakes: cluster, crds: [../crds], fixtures: [installation], settings: {a: 1, b: 10000000}, objects: [{kind: Node}, {kind: Pod}]}
controllers: [{name: operator, type: tree, args: [-x]}]
timeline: [{at: 20s, apply: {kind: Secret, metadata: {name: usual}}}, {at: 2m, apply: {kind: Secret, metadata: {name: late}}}]`
	const want = "given: objects: - kind: Pod operator: App settings: b: 10000000 without: - Secret/late " +
		"controllers: - args: - -x name: operator timeline: - apply: kind: Secret metadata: name: late at: 2m"
	doc, err := withoutSetup([]byte(scenario), []byte(setup), nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	if text, _ := doc.Bytes(); strings.Join(strings.Fields(string(text)), " ") != want {
		t.Errorf("want %s, got\n%s", want, text)
	}
}

func TestAScheduleShrinksAndFitsOtherSeeds(t *testing.T) {
	needed := engine.Fault{Point: "operator: delete Pod default/web-x7k2p #1", Effect: fault.Status(500)}
	s := scheduled{schedule: fault.Schedule{{Point: "a"}, needed, {Point: "b"}}}.fewerFaults(func(s scheduled) bool { return slices.Contains(s.schedule, needed) })
	doc, _ := yamledit.Parse([]byte("until: 1m"))
	s.addTo(doc, &behaviour.Observation{Trace: &engine.Trace{End: 2 * time.Minute}})
	text, _ := doc.Bytes()
	if len(s.schedule) != 1 || !regexp.MustCompile(`(?s)default/web-\* #1.*status: 500.*until: 2m`).Match(text) {
		t.Errorf("got %s", text)
	}
}

// Each try costs two runs of a small budget.
func TestShrinkingTriesNoScheduleTwice(t *testing.T) {
	for needed, want := range [][]string{{""}, {"", "a"}, {"", "a", "b"}} {
		var tried []string
		both := scheduled{schedule: fault.Schedule{{Point: "a"}, {Point: "b"}}}
		got := both.fewerFaults(func(s scheduled) bool {
			points := ""
			for _, f := range s.schedule {
				points += f.Point
			}
			tried = append(tried, points)
			return len(s.schedule) >= needed
		})
		if !slices.Equal(tried, want) || !slices.Equal(got.schedule, both.schedule[:needed]) {
			t.Errorf("%d faults needed: want the tries %q, got %q and the schedule %v", needed, want, tried, got.schedule)
		}
	}
}
