package fault

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Entry returns the mapping that reads one entry of a schedule into to.
func Entry(r *syntax.Reader, to *engine.Fault) syntax.Mapping {
	c := Words.Choice(r)
	choose := func(f *syntax.Found) {
		var late bool
		var effects []engine.Effect
		var names []string
		for _, p := range standalone(c.Said(f)) {
			if d, ok := p.(*delay); ok {
				to.Delay, late = d.by, true
				continue
			}
			effects, names = append(effects, effectOf(p)), append(names, wordOf(p))
		}
		switch {
		case len(effects) == 1:
			to.Effect = effects[0]
		case len(effects) > 1:
			slices.SortFunc(names, func(a, b string) int { return syntax.ComparePos(at(f, a), at(f, b)) })
			r.Errorf(at(f, names[1]), "%q cannot be combined with %q: a fault has one effect and an optional delay", names[1], names[0])
		case !late && !f.Meant(Words.Names()):
			r.Errorf(f.Pos, "the fault does nothing: expected %s", syntax.Either(Words.Names()))
		}
	}
	return syntax.Mapping{
		What:   "the fault",
		Fields: append(syntax.Fields{pointField(r, &to.Point)}, c.Fields...),
		Rules:  append(c.Rules, syntax.Also(choose)),
	}
}

func pointField(r *syntax.Reader, to *string) syntax.Field {
	return r.Text("point", "the decision point, as printed by vmreplay show --points", to).Needed()
}

func at(f *syntax.Found, name string) syntax.Pos {
	pos, _ := f.At(name)
	return pos
}

// needs returns a rule that calls check once the whole scenario is read, if the field is set.
func needs(r *syntax.Reader, field string, check func(syntax.Pos)) []syntax.Rule {
	return []syntax.Rule{syntax.Also(func(f *syntax.Found) {
		if pos, ok := f.At(field); ok {
			r.Later(func() { check(pos) })
		}
	})}
}

// wordOf returns the keyword of a parsed fault, which is the name of its first field.
func wordOf(p syntax.Part) string { return p.Fields(nil)[0].Name }

// standalone removes the parsed faults that are really fields of another fault in the same entry.
// For example, "stale" next to "crash" is a field of the crash and not a separate fault.
func standalone(said []syntax.Part) []syntax.Part {
	return slices.DeleteFunc(slices.Clone(said), func(p syntax.Part) bool {
		return slices.ContainsFunc(said, func(other syntax.Part) bool {
			return other != p && slices.Contains(other.Fields(nil).Names(), wordOf(p))
		})
	})
}

// fieldsOf returns the schedule fields of a fault, bound to its values.
func fieldsOf(f engine.Fault) syntax.Fields {
	late := &delay{f.Delay}
	all := append(syntax.Fields{pointField(nil, &f.Point)}, late.Fields(nil)...)
	if f.Effect != nil {
		all = append(all, partOf(f.Effect).Fields(nil)...)
	}
	return all
}

// Text describes a fault as a phrase that follows the name of its decision point.
func Text(f engine.Fault) string {
	var all []string
	if f.Delay > 0 {
		all = append(all, "comes "+syntax.ShortDuration(f.Delay)+" late")
	}
	if f.Effect != nil {
		all = append(all, f.Effect.(Effect).Text())
	}
	return strings.Join(all, ", and ")
}
