package scenario

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func (d *document) expect(to *[]check.Check) syntax.Field {
	return syntax.List(d.Reader, "expect", "the checks that must pass", to, d.check).Explained(
		`Each check has a name and one assertion.`,
		`expect:
  - name: pod-runs
    eventually: pod("default/web").status.phase == "Running"
    within: 20s
  - name: no-third-pod
    never: pods().size() > 2`)
}

// check returns the mapping of one check: the common fields plus those of every check keyword.
func (d *document) check(c *check.Check) syntax.Mapping {
	choice := check.Words.Choice(d.Reader)
	fields := syntax.Fields{
		d.Name("name", "the name used in reports and verdicts", &c.Name, func(name syntax.Name) { d.declareCheck(name, c) }).Needed(),
		d.Text("title", "the title of the finding if the check fails: what goes wrong, in plain words", &c.Title),
		d.Text("effect", "the effect that the finding reports: what is wrong in the cluster, in plain words", &c.Effect),
		d.OnlyFor("restricts the check to these variants", &c.Variants),
		d.Bool("allowAbsent", "the check may pass because an object, a list item or a key never exists, or because it never applies; without this, such a check leaves no verdict", &c.AllowAbsent),
		d.Bool("skipInSearch", "the check applies only to runs without added faults, so a search skips it", &c.Written),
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

// declareCheck registers the name of a check. It stores a pointer because the check's variants may
// not have been read yet.
func (d *document) declareCheck(name syntax.Name, c *check.Check) {
	if slices.Contains(slices.Concat(check.Owed.Names(), check.Told.Names()), name.Text) {
		d.Errorf(name.Pos, "%q is the name of a built-in check: choose another name", name.Text)
		return
	}
	d.Declare(&d.Checks, name)
	d.load.checks[name.Text] = c
}
