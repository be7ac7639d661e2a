package syntax

import "slices"

// Found records which fields were present in a mapping.
type Found struct {
	Pos Pos

	r     *Reader
	what  string
	at    map[string]Pos  // the position of each field that is present; nil if the value was not a mapping
	typos map[string]bool // the fields suggested for misspelled ones
}

// At returns the position of a field. ok is false if the field is absent.
func (f *Found) At(name string) (at Pos, ok bool) {
	at, ok = f.at[name]
	return at, ok
}

// misspelt reports an unknown field, and refers to the documentation of the closest valid one.
func (f *Found) misspelt(at Pos, name string, names []string) {
	e := &Error{Pos: at}
	f.r.unknown(e, "field of "+f.what, name, names)
	e.Topic = e.Hint
	f.typos[e.Hint] = true
}

// Meant reports whether one of names was suggested as the correction of a misspelled field. The
// misspelling has then been reported already.
func (f *Found) Meant(names []string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return f.typos[n] })
}

// Need reports an error if the field is missing.
func (f *Found) Need(name string) {
	if _, ok := f.at[name]; !ok && f.at != nil && !f.typos[name] {
		f.r.Errorf(f.Pos, "%s needs the field %q", f.what, name)
	}
}

// among returns those of names that are present, in file order.
func (f *Found) among(names []string) []string {
	there := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, ok := f.at[name]
		return !ok
	})
	slices.SortFunc(there, func(a, b string) int { return ComparePos(f.at[a], f.at[b]) })
	return there
}

// A Rule is a constraint between the fields of a mapping.
type Rule struct {
	check func(*Found)
	oneOf []string // fields of which the JSON schema requires exactly one
}

// Also returns a rule that calls check.
func Also(check func(*Found)) Rule { return Rule{check: check} }

// ExactlyOne requires exactly one of the named fields. purpose describes in errors what they
// specify.
func ExactlyOne(purpose string, names ...string) Rule {
	check := func(f *Found) {
		if f.at == nil || f.Meant(names) {
			return
		}
		if len(f.among(names)) == 0 {
			f.r.Errorf(f.Pos, "%s does not specify %s: expected %s", f.what, purpose, Either(names))
		}
		f.atMostOne(purpose, names)
	}
	return Rule{check, names}
}

// AtMostOne allows at most one of the named fields.
func AtMostOne(purpose string, names ...string) Rule {
	return Also(func(f *Found) { f.atMostOne(purpose, names) })
}

func (f *Found) atMostOne(purpose string, names []string) {
	there := f.among(names)
	for i, name := range there {
		if i > 0 {
			f.r.Errorf(f.at[name], "%q cannot be combined with %q: use only one of %s to specify %s", name, there[0], Either(names), purpose)
		}
	}
}

// GoesWith allows the field name only together with one of others.
func GoesWith(name string, others ...string) Rule {
	return Also(func(f *Found) {
		if at, ok := f.at[name]; ok && len(f.among(others)) == 0 {
			f.r.Errorf(at, "%q is only valid with %s", name, Either(others))
		}
	})
}

// Declares returns a rule that marks the set names as incomplete if the mapping has no "name"
// field. That suppresses follow-up errors about references to the missing name.
func Declares(names *Names) Rule {
	return Also(func(f *Found) {
		if _, ok := f.at["name"]; !ok {
			names.Broken = true
		}
	})
}
