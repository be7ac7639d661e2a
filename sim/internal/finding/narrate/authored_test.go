package narrate

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func TestTitleAndEffectOfACheck(t *testing.T) {
	eventually := &check.Eventually{Expr: syntax.Expr{Source: "ready"}}
	for _, test := range []struct {
		declared check.Check
		vacuous  bool
		want     string // the title, the replaced title and the lines of the effect
	}{
		{check.Check{Demand: eventually, Title: "a pod\nis lost\n", Effect: "no pod runs\n"}, false, "A pod is lost|the check c fails|no pod runs"},
		{check.Check{Demand: eventually, Title: "Lost"}, false, "Lost|the check c fails|this does not hold in time: ready"},
		{check.Check{Demand: &check.Never{Expr: eventually.Expr}, Effect: "no pod runs"}, false, "The check c fails||no pod runs"},
		{check.Check{Demand: &check.Quiet{}, Title: "Busy", Effect: "it writes"}, false, "Busy|the check c fails|it writes|wrong"},
		{check.Check{Demand: &check.Quiet{}, Title: "Busy", Effect: "it writes"}, true, "The check c fails||wrong"},
	} {
		f := failure(&engine.Trace{})
		test.declared.Name, f.Check.Vacuous = f.Check.Name, test.vacuous
		f.Run.Scenario.Expect = []check.Check{test.declared}
		a := f.Account()
		if got := strings.Join(append([]string{a.Title, f.ReplacedTitle()}, a.Effect...), "|"); got != test.want {
			t.Errorf("want %q, got %q", test.want, got)
		}
	}
}

func TestOperatorHasTheNameOfItsProduct(t *testing.T) {
	event := step("operator", engine.VerbDeliver, "Pod", "default/a", engine.Added)
	f := failure(&engine.Trace{Steps: []engine.Step{event}})
	f.Run.Scenario.Controllers[0].Product = "Toy"
	f.Check.Name = check.NoLeak
	f.Faults = []engine.Fault{{Point: event.Point.String(), Delay: time.Second}}
	a := f.Account()
	const want = "Toy|Goroutines keep running after Toy stops|Toy sees the new Pod a 1 s late"
	if got := strings.Join(append([]string{a.Product, a.Title}, a.Faults...), "|"); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestRankOfAWrittenCheckSaysHowItFails(t *testing.T) {
	for _, test := range []struct {
		demand check.Demand
		level  consequence.Level
		want   string
	}{
		{&check.Eventually{}, consequence.Drift, "stuck"},
		{&check.Never{}, consequence.Drift, "broken invariant"},
		{&check.Quiet{}, consequence.Drift, "drift"},
		{&check.Eventually{}, consequence.Outage, "outage"},
	} {
		f := failure(&engine.Trace{})
		f.Run.Scenario.Expect = []check.Check{{Name: f.Check.Name, Demand: test.demand}}
		if got := render.RankOf(&render.Description{Consequence: test.level, Harm: f.Account().Harm}); got != test.want {
			t.Errorf("%T with the rank %s: want %q, got %q", test.demand, test.level, test.want, got)
		}
	}
}
