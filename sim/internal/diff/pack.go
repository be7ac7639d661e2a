package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A packCase is a scenario of a pack.
type packCase struct {
	effect.SharedCase
	// run runs the scenario on the working tree. fails reports that one of its checks fails.
	run func(*loop.T) (_ *behaviour.Observation, fails bool)
	// kinds are those of the objects that the scenario names.
	kinds []string
	lead  *lead
}

// comparePack compares the scenarios of a pack, unless the user has chosen kinds.
func (c *OperatorPair) comparePack(t *loop.T) {
	p := c.Head
	if p.Subject.Operator.Profile == nil || p.Subject.Selected.IsNarrow() || c.unstarted() != nil {
		return
	}
	var all []*packCase
	for _, sc := range p.Subject.Operator.ProfileScenarios() {
		run := func(t *loop.T) (*behaviour.Observation, bool) { return c.runOfPack(t, &sc) }
		if !p.Folders.ReplacedByUser(sc.Name) {
			all = append(all, &packCase{SharedCase: c.Written(sc.Name, sc.Text, nil), run: run, kinds: kindsIn(sc.Text), lead: &lead{pack: &sc}})
		}
	}
	c.tracker.surveyPack(t, all)
	for _, sc := range all {
		if !sc.lead.pack.Unsearched || sc.lead.interest == differs {
			c.leads.add(sc.lead)
		}
	}
	p.Coverage.Own = p.Coverage.Own || len(c.leads) > 0
}

func (c *OperatorPair) runOfPack(t *loop.T, sc *operator.ProfileScenario) (_ *behaviour.Observation, fails bool) {
	p := c.Head
	path, err := p.Scratch.WriteText(sc.Name, sc.Text)
	if !t.Check(err) {
		return nil, false
	}
	loaded, err := p.Runner.Load(p.Scratch.Selection(), path)
	if err != nil { // a pack serves several versions of its product
		p.Log.Notifyf(render.Ran, "not %s, which does not fit this revision: %v", sc.Name, err)
		return nil, false
	}
	r := t.One(loop.Case{World: loaded, Seed: p.Runner.Seed})
	p.Log.Notifyf(render.Ran, "%s: %d steps", sc.Name, len(r.Trace.Steps))
	p.Coverage.AddBlocks(r.Blocks)
	return behaviour.ObservationOf(r.Result), r.Red()
}

// surveyPack runs as few of a pack's scenarios as the answer needs, and sets the interest of their leads. Most of them are variations
// of a few. So the scouts run first: those that try searches, and the first to name each kind. Any other scenario runs only
// if the most similar scout has entered a changed function that still lacks an example.
func (k *tracker) surveyPack(t *loop.T, all []*packCase) {
	var searched, scouts, others []*packCase
	var named []string
	for _, sc := range all {
		switch {
		case !sc.lead.pack.Unsearched:
			searched = append(searched, sc)
		case common(sc.kinds, named) < len(sc.kinds):
			scouts = append(scouts, sc)
		default:
			others = append(others, sc)
		}
		named = append(named, sc.kinds...)
	}
	entered := map[*packCase][]*coverage.ChangedFunction{}
	visit := func(t *loop.T, sc *packCase) {
		head, fails := sc.run(t)
		if head == nil {
			return
		}
		found := k.rate(head.Blocks)
		isDistinct := fails || !slices.Contains(others, sc)
		if (found == takesNewPath || isDistinct && k.mayAnswer(head.Blocks)) && k.compare(t, sc.SharedCase, head) {
			found = differs
		}
		entered[sc], sc.lead.interest = k.entered(head.Blocks...), found
	}
	inTurn(t, searched, never, visit) // these are the ones that can get faults
	inTurn(t, scouts, k.isAnswered, visit)
	scouts = append(scouts, searched...)
	inTurn(t, others, k.isAnswered, func(t *loop.T, sc *packCase) {
		most, isNear := 0, false
		for _, scout := range scouts {
			if n := common(sc.kinds, scout.kinds); n >= most {
				most, isNear = n, n == most && isNear || common(entered[scout], k.sheet.Unanswered()) > 0
			}
		}
		if isNear {
			visit(t, sc)
		}
	})
}

// common counts the items of a that b has too.
func common[T comparable](a, b []T) (n int) {
	for _, item := range a {
		if slices.Contains(b, item) {
			n++
		}
	}
	return n
}

// kindsIn returns the kinds that a scenario names.
func kindsIn(text []byte) (kinds []string) {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil
	}
	for nodes := slices.Clone(doc.Root.Content); len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Content...) {
		if kind := yamledit.Text(nodes[0], "kind"); kind != "" && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
