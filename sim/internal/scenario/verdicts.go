package scenario

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Verdicts lists the variants that are expected to pass (Green) and to fail (Red). Each variant of
// the controllers appears exactly once.
type Verdicts struct {
	Green []string
	Red   []Red
	Pos   Pos
}

// Red expects one variant to fail exactly these checks.
type Red struct {
	Variant string
	Checks  []string
	Pos     Pos
}

func (d *document) verdicts(v *Verdicts) syntax.Field {
	var named []syntax.Name
	name := func(more []syntax.Name) { named = append(named, more...) }
	green := d.Names("green", "the variants that are expected to pass", "variant", &v.Green, name)
	green.Schema = func() syntax.Schema { return syntax.ListOf(syntax.Words(d.Catalog.Variants())) }
	f := d.Mapping("verdicts", "the expected result for each variant; by default, all must pass", syntax.Mapping{
		What: "verdicts", At: &v.Pos, Fields: syntax.Fields{green, d.red(&v.Red, name)},
	})
	f = f.Explained(
		`List each variant of the controllers exactly once. For a source tree you need not list every set of patches: red: {without-X: [check]} applies to every set that lacks patch X, and any other set is expected to pass.`,
		`verdicts:
  green: [scheduling-retry, target-pod-retry, both, wake]
  red:
    none: [pod-runs, no-leak]`)
	return f.Then(func(*yaml.Node) {
		d.Later(func() { d.variantsAreNamedOnce(named, v.Pos) })
	})
}

func (d *document) red(to *[]Red, name func([]syntax.Name)) syntax.Field {
	return syntax.Field{
		Name: "red", About: "the variants that are expected to fail, each with the exact list of failing checks", Type: "a mapping of variants to lists of checks",
		Schema: func() syntax.Schema {
			return syntax.MapOf(d.Catalog.Variants(), syntax.Schema{"type": "array", "minItems": 1, "items": syntax.Schema{"type": "string", "minLength": 1}})
		},
		Read: func(n *yaml.Node) {
			pairs, ok := d.ReadPairs(n, "red", "a mapping of variants to lists of checks")
			d.load.redIsBroken = !ok
			for _, p := range pairs {
				variant := d.NameOf(p)
				*to = append(*to, d.expectedFailure(variant, d.ReadTexts(p.Value, "check")))
				name([]syntax.Name{variant})
			}
		},
	}
}

func (d *document) expectedFailure(variant syntax.Name, checks []syntax.Name) Red {
	if len(checks) == 0 {
		d.Errorf(variant.Pos, "variant %q is red but lists no failing check: name at least one", variant.Text)
	}
	d.Later(func() { d.checksApply(checks, variant.Text) })
	return Red{Variant: variant.Text, Checks: syntax.Texts(checks), Pos: variant.Pos}
}

// checksApply verifies that the checks that a variant is expected to fail exist and apply to it.
func (d *document) checksApply(checks []syntax.Name, variant string) {
	for _, name := range checks {
		of, declared := d.load.checks[name.Text]
		switch {
		case slices.Contains(check.Owed.Names(), name.Text) || d.Checks.Broken && !declared:
		case !declared:
			d.Unknown(name.Pos, "check", name.Text, slices.Concat(d.Checks.All(), check.Owed.Names()))
		case !of.MadeFor(variant):
			d.Errorf(name.Pos, "the check %q does not apply to variant %q, so it cannot fail there: it is restricted to %s", name.Text, variant, syntax.Either(of.Variants))
		}
	}
}

// variantsAreNamedOnce verifies that the verdicts list every variant exactly once.
func (d *document) variantsAreNamedOnce(named []syntax.Name, at Pos) {
	if d.Variants == nil {
		return
	}
	slices.SortStableFunc(named, func(a, b syntax.Name) int { return syntax.ComparePos(a.Pos, b.Pos) })
	first := map[string]Pos{}
	misspelt := map[string]bool{}
	for _, name := range named {
		earlier, again := first[name.Text]
		switch {
		case again:
			d.Errorf(name.Pos, "variant %q already has a verdict, on line %d", name.Text, earlier.Line)
		case !d.IsOneOf(name, "variant", d.Variants):
			misspelt[syntax.NearestWord(name.Text, d.Variants)] = true
		default:
			first[name.Text] = name.Pos
		}
	}
	if d.load.redIsBroken {
		return
	}
	for _, variant := range d.Variants {
		if _, ok := first[variant]; !ok && !misspelt[variant] {
			d.Errorf(at, "variant %q has no verdict: list it under verdicts.green (expected to pass) or verdicts.red (expected to fail)", variant)
		}
	}
}
