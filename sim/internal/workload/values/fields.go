package values

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/recent"
)

const (
	// maxFields limits the result of Fields.
	maxFields = 5000
	// maxValues limits Field.Values, except for an enum.
	maxValues = 3
)

// A generator holds the state of one call of Fields.
type generator struct {
	kind     *Kind
	sample   map[string]any
	corpus   *Corpus
	examples *examples // those of the sample's kind
	root     *site
	skipped  []Skipped

	work     int
	verdicts map[recent.Hash]bool // of the objects that the API server has validated
	serials  int
	ports    map[int64]*site       // the field that uses each port from the repository
	existing map[referent]bool     // what the sample refers to
	keys     map[referent][]string // the keys that the examples read from Secrets and ConfigMaps
	// keysByField and kindsByField describe the repository's objects that fields of each name refer to.
	keysByField  map[string][]string
	kindsByField map[string]string
	repairs      map[*site][]Change // the last repair that made a value below each site valid
}

// Fields returns the fields of a sample with their values, and the fields that have none. Those
// that the sample has come first, then those that the repository uses, each shallow before deep.
// c may be nil.
func (k *Kind) Fields(sample map[string]any, c *Corpus) (fields []Field, skipped []Skipped) {
	sample = asMap(clone(sample))
	if k.Valid(sample, nil) != nil {
		return nil, []Skipped{{Reason: InvalidSample}}
	}
	g := k.newGenerator(sample, c)
	fields = g.fields()
	return fields, g.skipped
}

func (k *Kind) newGenerator(sample map[string]any, c *Corpus) *generator {
	g := &generator{kind: k, sample: sample, corpus: c, examples: c.examplesOf(sample), ports: map[int64]*site{}, repairs: map[*site][]Change{}}
	g.verdicts = map[recent.Hash]bool{}
	g.root = &site{node: k.root, value: sample, present: true}
	g.describe(g.root)
	g.noteReferences()
	g.notePorts("", sample)
	return g
}

func (g *generator) fields() (fields []Field) {
	for _, s := range g.walk() {
		if len(fields) == maxFields || g.work > maxWork {
			g.skip(s.path, TooMany)
		} else if f := g.fieldAt(s); len(f.Values) > 0 {
			fields = append(fields, f)
		} else {
			g.skip(s.path, s.skipReason())
		}
	}
	return fields
}

func (g *generator) skip(p Path, reason SkipReason) {
	g.skipped = append(g.skipped, Skipped{p, reason})
}

func (s *site) skipReason() SkipReason {
	switch {
	case s.shape != nil && (len(s.shape.values) == 0 || s.shape.mounts):
		return NoUsableValue
	case len(s.candidates) == 0 && (s.node.isOpaque() || s.node.items != nil && s.node.items.isOpaque() || s.node.values != nil && s.node.values.isOpaque()):
		return NoSchema
	}
	return NoValidValue
}

func (g *generator) fieldAt(s *site) Field {
	f := Field{Path: s.path, Present: s.present, Required: s.parent.node.isRequired(s.name)}
	for i, c := range g.choices(s) {
		isDefault := reflect.DeepEqual(c.value, s.node.def) && len(s.node.enum) == 0
		if len(f.Values) >= maxValues && len(s.node.enum) == 0 || len(f.Values) > 0 && isDefault {
			break
		}
		if change := g.change(s, c.value, i < maxValues || len(s.node.enum) > 0); change != nil {
			if len(f.Values) == 0 {
				f.Source = c.source
			}
			f.Values = append(f.Values, *change)
		}
	}
	if len(f.Values) == 0 {
		return f
	}
	if f.Source != FromRepository && len(f.Values[0].Objects) == 0 && g.namesUnknown(s) {
		f.Source = Guessed
	}
	f.Zero = g.change(s, s.node.zero(), false)
	f.Minimal = g.change(s, g.minimalOf(s), false)
	f.Grow, f.Shrink = g.resized(s, f.Values[0].Value)
	f.Bad = g.bad(s)
	f.Immutable = g.isImmutable(s, f.Values)
	if s.present && !f.Required && s.hasAbove(func(n *node) bool { return n.complex }) {
		f.Required = !g.valid(apply(g.sample, Change{Path: s.path, Remove: true}), nil)
	}
	return f
}

// choices returns the candidates of a site with the default last.
func (g *generator) choices(s *site) []candidate {
	all := slices.Clone(g.candidatesOf(s))
	if i := slices.IndexFunc(all, func(c candidate) bool { return reflect.DeepEqual(c.value, s.node.def) }); i >= 0 {
		last := all[i]
		all = append(slices.Delete(all, i, i+1), last)
	}
	return all
}

// zero returns the zero value of the node's type, or nil if it has no type.
func (n *node) zero() any {
	switch {
	case n.intOrString, n.typ == "integer", n.typ == "number":
		return int64(0)
	case n.typ == "string":
		return ""
	case n.typ == "boolean":
		return false
	case n.typ == "array":
		return []any{}
	case n.typ == "object":
		return map[string]any{}
	}
	return nil
}

// change returns the complete change that sets a value, or nil if the value is nil, is the sample's
// or cannot be made valid. If search is set, it looks for siblings that the rules require.
func (g *generator) change(s *site, value any, search bool) *Change {
	if value == nil || reflect.DeepEqual(value, s.value) || !s.node.accepts(value) {
		return nil
	}
	with, ok := g.siblings(s, value)
	c := Change{Path: s.path, Value: value, With: with}
	if !ok || !g.allows(s, c) && !g.repair(s, &c, search) {
		return nil
	}
	c.Objects = g.objects(c)
	return &c
}
