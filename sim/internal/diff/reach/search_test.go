package reach

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// guarded returns an operator whose deleted line is below one condition.
func guarded(condition string, holds func(*pass) bool) operator {
	return operator{`func sync(app *App) {
		if ` + condition + ` { // entry
			act() // old
		}
	}
	var isPruning bool
	func init() { flag.BoolVar(&isPruning, "prune", false, "") }`, func(p *pass) { p.deleted(holds(p)) }}
}

var regressions = map[string]operator{
	"a text":   guarded(`app.Spec.Mode == "Fast"`, func(p *pass) bool { return p.spec("mode") == "Fast" }),
	"a number": guarded(`app.Spec.Size > 6`, func(p *pass) bool { return p.spec("size") == int64(7) }),
	"an annotation": guarded(`app.Annotations["example.com/hold"] == "yes"`, func(p *pass) bool {
		return jsonobj.String(p.object, "metadata", "annotations", "example.com/hold") == "yes"
	}),
	"a flag":     guarded(`isPruning`, func(p *pass) bool { return p.plan.mode != nil && p.plan.mode.String() == "--prune" }),
	"a variable": guarded(`os.Getenv("TIER") == "edge"`, func(p *pass) bool { return p.plan.mode != nil && p.plan.mode.Env["TIER"] == "edge" }),
	"a conflict": guarded(`err := c.Update(app); errors.IsConflict(err)`, func(p *pass) bool {
		p.write("unrelated", "a.go:30 other")
		p.write("app", "a.go:3 sync")
		return slices.Contains(p.plan.schedule, engine.Fault{Point: "operator: update ConfigMap default/app #1", Effect: fault.ConcurrentWrite(true)})
	}),
	"a deletion, and a field that is passed as a parameter": {`func sync(app *App) {
		if app.DeletionTimestamp != nil { // entry
			end(app.Spec.Mode) // call
		}
	}
	func end(how string) {
		if how == "Keep" { // end
			act() // old
		}
	}`, func(p *pass) {
		p.deleted(p.at("call", p.object == nil) && p.at("end", true) && jsonobj.String(p.old, "spec", "mode") == "Keep")
	}},
	"an edit of what a line reads that always runs": {`func sync(app *App) {
		wanted := app.Spec.TLS // entry
		child.Number = wanted.Port // old
	}`, func(p *pass) {
		before, now := jsonobj.Field(p.old, "spec", "tls", "port"), p.spec("tls", "port")
		p.deleted(before != nil && now != nil && before != now)
	}},
}

func TestSearchShowsRegressionsInAFewCases(t *testing.T) {
	for name, o := range regressions {
		t.Run(name, func(t *testing.T) {
			s, tried := o.search(t, 1, 100)
			if len(s.sheet.Unanswered()) > 0 || len(s.reaching) == 0 || s.isCut || len(tried) > 12 {
				t.Errorf("expected an example within 12 cases, found %d in:\n%s", len(s.sheet.Examples), strings.Join(tried[:min(len(tried), 25)], "\n"))
			}
			if _, again := o.search(t, 4, 100); !slices.Equal(tried, again) {
				t.Errorf("the cases depend on the jobs:\n%q\n%q", tried, again)
			}
		})
	}
}

func TestARequestFailsThatOnlyALaterCaseSends(t *testing.T) {
	o := operator{`func sync(app *App) {
		err := c.Finalize(app) // entry
		if isHarmless(err) {
			err = nil
		}
		if err != nil { // test
			act() // old
		}
	}`, func(p *pass) {
		p.at("test", true)
		if p.object == nil {
			isWritten := p.write("app", "a.go:3 sync")
			p.deleted(!isWritten)
		}
	}}
	if s, tried := o.search(t, 1, 30); len(s.sheet.Unanswered()) > 0 {
		t.Errorf("expected a deletion whose write fails, found:\n%s", strings.Join(tried, "\n"))
	}
}

func TestAHopelessFunctionLeavesCasesToTheNext(t *testing.T) {
	o := regressions["a flag"]
	o.source = `func hopeless(app *App) {
		if app.Port == secret() { // first
			act() // old
		}
	}
	` + o.source
	o.reconcile = func(p *pass) {
		p.at("first", true)
		regressions["a flag"].reconcile(p)
	}
	s, tried := o.search(t, 1, 5)
	if left := s.sheet.Unanswered(); len(left) != 1 || left[0].Name != "hopeless" || !s.isCut || len(tried) != 1+5 {
		t.Errorf("got %d unanswered functions, cut %v, and the cases %q", len(left), s.isCut, tried)
	}
}

func TestExplainNeedsOnlyBlocks(t *testing.T) {
	const entry = "func sync() {\nrun() // entry\n}\n"
	const reconciler = "type Apps struct{}\nfunc (r *Apps) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {\nact() // old\n}\n"
	for _, c := range []struct{ source, text, next string }{
		{regressions["a text"].source, "a.go:3 of the base was never true (depends on spec.mode)", "set spec.mode"},
		{regressions["a flag"].source, "the flag --prune", "-- --prune=VALUE"},
		{guarded("err := c.Update(app); err != nil", nil).source, "needs c.Update to fail", "with a fault"},
		{entry + "func unused() {\nact() // old\n}", "nothing in the module calls it", "Go test"},
		{entry + "func main() {\nact() // old\n}", "the program in .", "--main .;"},
		{entry + reconciler, "no program starts its controller", "write a spec that starts"},
		{entry + reconciler + "var apps = new(Apps)", "never reconciled an object", "vmreplay new scenario"},
	} {
		code, blocks := operator{source: c.source}.load()
		sheet := effect.NewSheet(code)
		for _, side := range coverage.Sides {
			sheet.AddRun(side, []uint64{blocks[side]["entry"]})
		}
		Explain(sheet)
		if got := sheet.Report().Functions[0].Untested[0].Needs; !strings.Contains(got.Text, c.text) || !strings.Contains(got.Next, c.next) {
			t.Errorf("expected %q and %q, found %+v", c.text, c.next, got)
		}
	}
}

func TestTheNextStepIsASpecIfOnlySpecsEnterTheFunction(t *testing.T) {
	for runsInMain, want := range map[bool]string{false: "write another spec, and set spec.mode in it", true: "answer the question"} {
		code, blocks := operator{source: regressions["a text"].source}.load()
		sheet := effect.NewSheet(code)
		sheet.Unblock = "answer the question"
		for _, side := range coverage.Sides {
			sheet.AddSpecRun(side, []uint64{blocks[side]["entry"]})
		}
		if runsInMain {
			sheet.AddRun(coverage.Head, []uint64{blocks[coverage.Head]["entry"]})
		}
		Explain(sheet)
		summary := &render.Summary{}
		sheet.Report().AddTo(summary)
		if summary.Next[0] != want {
			t.Errorf("expected %q first, found %q", want, summary.Next)
		}
	}
}

func TestMovesPreferTheKindThatAHandlerStates(t *testing.T) {
	o := guarded("obj.(*Gear).DeletionTimestamp != nil", func(p *pass) bool { return p.plan.sample.kind == "Gear" && p.object == nil })
	if s, tried := o.search(t, 1, 1, "Gear"); len(s.sheet.Examples) != 1 {
		t.Errorf("expected the one case to delete the Gear, found %q", tried)
	}
}

func TestSelectorsCanSelectNothing(t *testing.T) {
	want := map[string]any{"nodes": map[string]any{"matchLabels": map[string]any{foreignKey: "none"}}}
	for _, c := range []delta.FieldChange{
		{Path: delta.PathOf("nodes", "matchLabels", "os"), Value: "linux"},
		{Path: delta.PathOf("nodes"), Value: map[string]any{"matchLabels": map[string]any{"os": "linux"}}},
	} {
		none, isSelector := selectingNothing(c)
		if got := delta.ApplyShared(map[string]any{}, c, none); !isSelector || !jsonobj.Equal(got, want) {
			t.Errorf("%v gives %v, want %v", c, got, want)
		}
	}
	if _, isSelector := selectingNothing(delta.FieldChange{Path: delta.PathOf("size"), Value: int64(1)}); isSelector {
		t.Error("a number was taken for a selector")
	}
}
