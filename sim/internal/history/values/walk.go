package values

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// These limit the walk over a schema.
const (
	maxDepth = 14
	maxSites = 50000
)

// A site is a place in the sample that has a value or could have one.
type site struct {
	path    delta.Path
	id      string // the text of path
	name    string // the last key of path, so the name of the list for an item
	node    *node
	shape   *shape
	parent  *site
	value   any // the value in the sample
	present bool
	key     *metadataKey // set for a label or annotation that the operator reads

	children   map[delta.Segment]*site
	candidates []candidate
	generated  bool // candidates is set, or is being computed
	searches   int  // how often repair has looked at its siblings
	serial     int  // makes generated names and ports unique; 0 until one is needed
}

func (s *site) isItem() bool { return len(s.path) > 0 && s.path[len(s.path)-1].Item }

// A siteTree holds the sites of one sample. It creates each site at its first use, because a schema that embeds
// a pod template has thousands of fields, and a recursive Go type has no end.
type siteTree struct {
	root     *site
	sample   map[string]any
	corpus   *Corpus   // knows the labels and annotations that the operator reads
	examples *examples // the repository's objects of the sample's kind
}

func newSiteTree(schema *node, sample map[string]any, c *Corpus) *siteTree {
	root := &site{node: schema, value: sample, present: true}
	t := &siteTree{root: root, sample: sample, corpus: c, examples: c.examplesOf(sample)}
	t.describe(root)
	return t
}

// child returns the site of a key or item of s, or nil if the schema has none.
func (t *siteTree) child(s *site, step delta.Segment) *site {
	if known := s.children[step]; known != nil {
		return known
	}
	c := &site{path: append(slices.Clip(s.path), step), name: step.Key, node: s.node.child(step), parent: s}
	if c.node == nil {
		return nil
	}
	if step.Item {
		c.name = s.name
	}
	c.id = c.path.String()
	c.value, _ = step.Get(s.value)
	c.present = c.value != nil
	t.describe(c)
	if s.children == nil {
		s.children = map[delta.Segment]*site{}
	}
	s.children[step] = c
	return c
}

func (t *siteTree) field(s *site, name string) *site { return t.child(s, delta.Segment{Key: name}) }

// siteAt returns the site of a path that the schema has.
func (t *siteTree) siteAt(p delta.Path) *site {
	s := t.root
	for _, step := range p {
		s = t.child(s, step)
	}
	return s
}

// describe sets the shape of a site, and gives it a schema if the CRD has none for it.
func (t *siteTree) describe(s *site) {
	s.shape = shapeOf(s)
	if s.shape != nil && !s.shape.descend || !s.node.isOpaque() {
		return
	}
	examples := t.examples.at(s.id)
	if s.present {
		examples = append([]any{s.value}, examples...)
	}
	declared := s.node
	var n node
	switch {
	case named(s.name, "*claimTemplate") || s.isItem() && named(s.name, "*claimTemplates"):
		n = *nodeOfType(corev1.PersistentVolumeClaim{})
	case len(examples) == 0 && named(s.name, "podTemplate podTemplateSpec"):
		n = *nodeOfType(corev1.PodTemplateSpec{})
	case len(examples) == 0 || declared.typ == "object" && asMap(examples[0]) == nil:
		return
	case len(s.path) > 1 && asList(asMap(examples[0])["containers"]) != nil && nodeOfType(corev1.PodSpec{}).accepts(examples[0]):
		n = *nodeOfType(corev1.PodSpec{})
	default:
		n = *infer(s.name, examples)
	}
	n.complex, n.rules, n.description, n.limits = declared.complex, declared.rules, declared.description, declared.limits
	if len(declared.required) > 0 {
		n.required, n.goType = declared.required, false
	}
	s.node = &n
	s.shape = shapeOf(s)
}

// walk returns the sites that are fields, and the sites whose children exceed the limits. The sample's own fields
// come first and then the fields of the examples, because users are most likely to edit those.
func (t *siteTree) walk() (all []*site, skipped []delta.SkippedField) {
	for queue := []*site{t.root}; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		steps := t.steps(s)
		switch {
		case len(steps) == 0:
		case len(s.path) >= maxDepth || s.isRecursive():
			skipped = append(skipped, delta.SkippedField{Path: s.path, Reason: delta.TooDeep})
		case len(all)+len(steps) > maxSites:
			skipped = append(skipped, delta.SkippedField{Path: s.path, Reason: delta.TooMany})
			steps = steps[:max(0, maxSites-len(all))]
			fallthrough
		default:
			for _, step := range steps {
				c := t.child(s, step)
				queue = append(queue, c)
				if isSpec := c.id == "spec" && c.node.isStruct(); !step.Item && !isSpec {
					all = append(all, c)
				}
			}
		}
	}
	all = append(all, t.metadataSites()...)
	rank := func(s *site) int {
		switch {
		case s.present:
			return 0
		case len(t.examples.at(s.id)) > 0:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(all, func(a, b *site) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(len(a.path), len(b.path)))
	})
	return all, skipped
}

func (s *site) isRecursive() bool {
	for above := s.parent; above != nil && s.node.goType; above = above.parent {
		if above.node == s.node {
			return true
		}
	}
	return false
}

// steps returns the children of a site to descend into.
func (t *siteTree) steps(s *site) (all []delta.Segment) {
	n := s.node
	whole := s.shape != nil && !s.shape.descend
	switch {
	case whole && (s.shape.like == nil || !n.isStruct() || n.inferred || len(s.shape.values) == 0):
		return nil
	case n.items != nil && (n.items.isStruct() || n.items.isOpaque()):
		return []delta.Segment{{Item: true}}
	case n.values != nil && n.values.isStruct():
		return []delta.Segment{{Key: t.firstKey(s)}}
	}
	for _, name := range n.names {
		// Of a Kubernetes type, only the fields that the operator added are fields of their own.
		if !isBookkeeping(s, name) && (!whole || nodeOfType(s.shape.like).props[name] == nil) {
			all = append(all, delta.Segment{Key: name})
		}
	}
	return all
}

// firstKey returns the key that stands for all entries of a map: the first key in the sample, or else in an
// example.
func (t *siteTree) firstKey(s *site) string {
	for _, example := range append([]any{s.value}, t.examples.at(s.id)...) {
		if keys := sortedKeys(asMap(example)); len(keys) > 0 {
			return keys[0]
		}
	}
	return "example"
}

// isBookkeeping reports whether a property is one that users do not edit.
func isBookkeeping(s *site, name string) bool {
	switch {
	case s.parent == nil:
		return named(name, "apiVersion kind metadata status")
	case s.name == "metadata" && (s.node.props["labels"] != nil || s.node.props["annotations"] != nil):
		return !named(name, "name labels annotations")
	}
	return s.node.props["spec"] != nil && s.node.props["metadata"] != nil && named(name, "apiVersion kind status")
}

// metadataSites returns the sites of the sample's own labels and annotations, and of each key that
// the operator reads.
func (t *siteTree) metadataSites() (all []*site) {
	meta := &site{path: delta.PathOf("metadata"), name: "metadata", parent: t.root, value: t.sample["metadata"], present: true}
	text := &node{typ: "string", complex: true} // the server validates metadata
	stringMap := &node{typ: "object", values: text}
	meta.node = (&node{typ: "object", open: true}).setProps(map[string]*node{"labels": stringMap, "annotations": stringMap})
	for _, key := range t.corpus.metadataKeys(t.examples) {
		s := t.field(t.field(meta, key.in), key.name)
		s.key, s.shape = &key, nil
		all = append(all, s)
	}
	return append(all, t.field(meta, "labels"), t.field(meta, "annotations"))
}
