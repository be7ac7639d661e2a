package fault

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Entry is what an entry of a schedule may hold. It is read into a fault.
func Entry(r *syntax.Reader, to *engine.Fault) syntax.Mapping {
	c := Words.Choice(r)
	choose := func(f *syntax.Found) {
		var late bool
		var effects []engine.Effect
		var names []string
		for _, p := range alone(c.Said(f)) {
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
			r.Errorf(at(f, names[1]), "%q cannot stand beside %q: a fault does one thing, and may be late", names[1], names[0])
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
	return r.Text("point", "the decision, as vmreplay show --points prints it", to).Needed()
}

func at(f *syntax.Found, name string) syntax.Pos {
	pos, _ := f.At(name)
	return pos
}

// needs checks, once all of the story is read, what a field needs that is there.
func needs(r *syntax.Reader, field string, check func(syntax.Pos)) []syntax.Rule {
	return []syntax.Rule{syntax.Also(func(f *syntax.Found) {
		if pos, ok := f.At(field); ok {
			r.Later(func() { check(pos) })
		}
	})}
}

// wordOf is the word of a part: its first field.
func wordOf(p syntax.Part) string { return p.Fields(nil)[0].Name }

// alone leaves out the parts that are only fields of another one: in "crash" with
// "stale", the latter is a field of the crash and no fault of its own.
func alone(said []syntax.Part) []syntax.Part {
	return slices.DeleteFunc(slices.Clone(said), func(p syntax.Part) bool {
		return slices.ContainsFunc(said, func(other syntax.Part) bool {
			return other != p && slices.Contains(other.Fields(nil).Names(), wordOf(p))
		})
	})
}

// fieldsOf are the fields of an entry for a fault, with their values.
func fieldsOf(f engine.Fault) syntax.Fields {
	late := &delay{f.Delay}
	all := append(syntax.Fields{pointField(nil, &f.Point)}, late.Fields(nil)...)
	if f.Effect != nil {
		all = append(all, partOf(f.Effect).Fields(nil)...)
	}
	return all
}

// Text says what happens to the decision of a fault, going on from its name.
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
