package story

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

func (d *document) expect(to *[]check.Check) syntax.Field {
	return syntax.List(d.Reader, "expect", "what must hold", to, d.check).Explained(
		`Each check has a name and demands one thing.`,
		`expect:
  - name: pod-runs
    eventually: pod("default/web").status.phase == "Running"
    within: 20s
  - name: no-third-pod
    never: pods().size() > 2`)
}

// check has the fields that all checks have, and those of every word for one.
func (d *document) check(c *check.Check) syntax.Mapping {
	choice := check.Words.Choice(d.Reader)
	fields := syntax.Fields{
		d.Name("name", "what reports and verdicts call it", &c.Name, func(name syntax.Name) { d.declareCheck(name, c) }).Needed(),
		d.OnlyFor("the check is made for these only", &c.Variants),
		d.Bool("skipInSearch", "the check is about the order that is written down: a search for others leaves it out", &c.Written).Formerly("written"),
	}
	return syntax.Mapping{What: "the check", At: &c.Pos, Fields: append(fields, choice.Fields...), Rules: append(choice.Rules,
		syntax.Declares(&d.Checks),
		syntax.ExactlyOne("what it checks", check.Words.Names()...),
		syntax.Also(func(f *syntax.Found) {
			if said := choice.Said(f); len(said) > 0 {
				c.Demand = said[0].(check.Demand)
			}
		}),
	)}
}

// declareCheck takes in the name of a check; its variants may be read only later.
func (d *document) declareCheck(name syntax.Name, c *check.Check) {
	if slices.Contains(slices.Concat(check.Owed.Names(), check.Told.Names()), name.Text) {
		d.Errorf(name.Pos, "every run makes the check %q by itself: choose another name", name.Text)
		return
	}
	d.Declare(&d.Checks, name)
	d.load.checks[name.Text] = c
}
