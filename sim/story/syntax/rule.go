package syntax

import "slices"

// Found is what was there of a mapping that was read.
type Found struct {
	Pos Pos

	r     *Reader
	what  string
	at    map[string]Pos  // nil if it was no mapping
	typos map[string]bool // the fields that misspelt ones were probably meant to be
}

// At is where a field stands; ok is false if it is not there.
func (f *Found) At(name string) (at Pos, ok bool) {
	at, ok = f.at[name]
	return at, ok
}

// misspelt reports a field that there is not, with where the nearest is explained.
func (f *Found) misspelt(at Pos, name string, names []string) {
	e := &Error{Pos: at}
	f.r.unknown(e, "field of "+f.what, name, names)
	e.Topic = e.Hint
	f.typos[e.Hint] = true
}

// Meant says that a misspelt field, which is reported already, was probably to be one of these.
func (f *Found) Meant(names []string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return f.typos[n] })
}

// Need reports a field that is missing.
func (f *Found) Need(name string) {
	if _, ok := f.at[name]; !ok && f.at != nil && !f.typos[name] {
		f.r.Errorf(f.Pos, "%s needs the field %q", f.what, name)
	}
}

// among are those of the fields that are there, in the file's order.
func (f *Found) among(names []string) []string {
	there := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, ok := f.at[name]
		return !ok
	})
	slices.SortFunc(there, func(a, b string) int { return ComparePos(f.at[a], f.at[b]) })
	return there
}

// A Rule says which fields of a mapping go together.
type Rule struct {
	check func(*Found)
	oneOf []string // fields of which the JSON schema requires exactly one
}

// Also is a rule of its own kind.
func Also(check func(*Found)) Rule { return Rule{check: check} }

// ExactlyOne demands one field of a group, which says the purpose.
func ExactlyOne(purpose string, names ...string) Rule {
	check := func(f *Found) {
		if f.at == nil || f.Meant(names) {
			return
		}
		if len(f.among(names)) == 0 {
			f.r.Errorf(f.Pos, "%s does not say %s: expected %s", f.what, purpose, Either(names))
		}
		f.atMostOne(purpose, names)
	}
	return Rule{check, names}
}

// AtMostOne refuses more than one field of a group.
func AtMostOne(purpose string, names ...string) Rule {
	return Also(func(f *Found) { f.atMostOne(purpose, names) })
}

func (f *Found) atMostOne(purpose string, names []string) {
	there := f.among(names)
	for i, name := range there {
		if i > 0 {
			f.r.Errorf(f.at[name], "%q cannot stand beside %q: only one of %s says %s", name, there[0], Either(names), purpose)
		}
	}
}

// GoesWith refuses a field without any of those that it belongs to.
func GoesWith(name string, others ...string) Rule {
	return Also(func(f *Found) {
		if at, ok := f.at[name]; ok && len(f.among(others)) == 0 {
			f.r.Errorf(at, "%q goes with %s only", name, Either(others))
		}
	})
}

// Declares notes that a name is missing from those that mappings of this sort
// declare, so that nobody who refers to it is told that there is no such name.
func Declares(names *Names) Rule {
	return Also(func(f *Found) {
		if _, ok := f.at["name"]; !ok {
			names.Broken = true
		}
	})
}
