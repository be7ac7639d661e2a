package values

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const (
	// maxFields limits the result of Fields.
	maxFields = 5000
	// maxValues limits Field.Values, except for an enum.
	maxValues = 3
)

// A generator holds the state of one call of Fields. It proposes candidates for each site of the sample, and
// completes each candidate to a valid Change.
type generator struct {
	sample map[string]any
	corpus *Corpus

	sites     *siteTree
	names     namer
	ports     portOwners
	refs      *referenceIndex
	validator *validator

	repairs map[*site][]delta.FieldChange // the last repair that made a value below each site valid
	skipped []delta.SkippedField
}

// Fields returns the fields of a sample with their values, and the fields that have none. The
// fields that the sample sets come first, then the fields that the repository's examples set. Within
// each group, shallow fields come before deep ones. c may be nil.
func (k *KindSchema) Fields(sample map[string]any, c *Corpus) (fields []delta.FieldChanges, skipped []delta.SkippedField) {
	sample = asMap(jsonobj.Clone(sample))
	if k.Valid(sample, nil) != nil {
		return nil, []delta.SkippedField{{Reason: delta.InvalidSample}}
	}
	g := k.newGenerator(sample, c)
	fields = g.fields()
	return fields, g.skipped
}

func (k *KindSchema) newGenerator(sample map[string]any, c *Corpus) *generator {
	sites := newSiteTree(k.root, sample, c)
	refs := &referenceIndex{sites: sites, corpus: c}
	refs.noteReferences(k.root)
	ports := portOwners{}
	ports.reserve("", sample)
	return &generator{
		sample: sample, corpus: c, sites: sites, ports: ports, refs: refs,
		validator: newValidator(k, sites), repairs: map[*site][]delta.FieldChange{},
	}
}

func (g *generator) fields() (fields []delta.FieldChanges) {
	sites, skipped := g.sites.walk()
	g.skipped = skipped
	for _, s := range sites {
		if len(fields) == maxFields || g.validator.work > maxWork {
			g.skip(s.path, delta.TooMany)
		} else if f := g.fieldAt(s); len(f.Values) > 0 {
			fields = append(fields, f)
		} else {
			g.skip(s.path, s.skipReason())
		}
	}
	return fields
}

func (g *generator) skip(p delta.Path, reason delta.SkipReason) {
	g.skipped = append(g.skipped, delta.SkippedField{Path: p, Reason: reason})
}

func (s *site) skipReason() delta.SkipReason {
	switch {
	case s.shape != nil && (len(s.shape.values) == 0 || s.shape.mounts):
		return delta.NoUsableValue
	case len(s.candidates) == 0 && (s.node.isOpaque() || s.node.items != nil && s.node.items.isOpaque() || s.node.values != nil && s.node.values.isOpaque()):
		return delta.NoSchema
	}
	return delta.NoValidValue
}

func (g *generator) fieldAt(s *site) delta.FieldChanges {
	f := delta.FieldChanges{Path: s.path, Present: s.present, Required: s.parent.node.isRequired(s.name), Default: s.node.def, Description: s.node.description}
	f.Enumerated = len(s.node.enum) > 0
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
	if f.Source != delta.FromRepository && len(f.Values[0].Objects) == 0 && s.namesUnknown() {
		f.Source = delta.Guessed
	}
	f.Zero = g.change(s, s.node.zero(), false)
	f.Minimal = g.change(s, g.minimalOf(s), false)
	f.Grow, f.Shrink = g.resized(s, f.Values[0].Value)
	f.Bad = g.bad(s)
	for above := s.parent; above != nil; above = above.parent {
		f.Embedded = f.Embedded || above.shape != nil
	}
	f.Immutable = g.validator.isImmutable(s, f.Values)
	if s.present && !f.Required && s.hasAbove(func(n *node) bool { return n.complex }) {
		f.Required = !g.validator.valid(delta.ApplyShared(g.sample, delta.FieldChange{Path: s.path, Remove: true}), nil)
	}
	return f
}

// choices returns the candidates of a site. The default comes last, because setting a field to its default changes
// nothing for the operator.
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

// change completes a value to a Change, with the siblings and objects that the value needs. It returns nil if the
// value is nil, equals the sample's value or cannot be made valid. If search is set, change also looks for
// siblings that the validation rules require.
func (g *generator) change(s *site, value any, search bool) *delta.FieldChange {
	if value == nil || reflect.DeepEqual(value, s.value) || !s.node.accepts(value) {
		return nil
	}
	with, ok := g.siblings(s, value)
	c := delta.FieldChange{Path: s.path, Value: value, With: with}
	if !ok || !g.validator.allows(s, c) && !g.repair(s, &c, search) {
		return nil
	}
	c.Objects = g.refs.objects(c)
	return &c
}
