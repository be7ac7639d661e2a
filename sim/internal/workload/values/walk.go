package values

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// These limit the walk over a schema.
const (
	maxDepth = 14
	maxSites = 50000
)

// A site is a place in the sample that has a value or could have one.
type site struct {
	path    Path
	id      string // the text of path
	name    string // the last key of path, so the name of the list for an item
	node    *node
	shape   *shape
	parent  *site
	value   any // the sample's
	present bool
	key     *metadataKey // set for a label or annotation that the operator reads

	children   map[Segment]*site
	candidates []candidate
	generated  bool // candidates is set, or is being computed
	searches   int  // how often repair has looked at its siblings
	serial     int  // makes generated names and ports unique; 0 until one is needed
}

func (s *site) isItem() bool { return len(s.path) > 0 && s.path[len(s.path)-1].Item }

// child returns the site of a key or item of s, or nil if the schema has none.
func (g *generator) child(s *site, step Segment) *site {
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
	c.value, _ = step.get(s.value)
	c.present = c.value != nil
	g.describe(c)
	if s.children == nil {
		s.children = map[Segment]*site{}
	}
	s.children[step] = c
	return c
}

func (g *generator) field(s *site, name string) *site { return g.child(s, Segment{Key: name}) }

// describe sets the shape of a site, and gives it a schema if the CRD has none for it.
func (g *generator) describe(s *site) {
	if s.shape = shapeOf(s); s.shape != nil && !s.shape.descend || !s.node.isOpaque() {
		return
	}
	examples := g.examples.at(s.id)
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

// walk returns the sites that are fields, the most promising first.
func (g *generator) walk() (all []*site) {
	for queue := []*site{g.root}; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		steps := g.steps(s)
		switch {
		case len(steps) == 0:
		case len(s.path) >= maxDepth || s.isRecursive():
			g.skip(s.path, TooDeep)
		case len(all)+len(steps) > maxSites:
			g.skip(s.path, TooMany)
			steps = steps[:max(0, maxSites-len(all))]
			fallthrough
		default:
			for _, step := range steps {
				c := g.child(s, step)
				queue = append(queue, c)
				if isSpec := c.id == "spec" && c.node.isStruct(); !step.Item && !isSpec {
					all = append(all, c)
				}
			}
		}
	}
	all = append(all, g.metadataSites()...)
	rank := func(s *site) int {
		switch {
		case s.present:
			return 0
		case len(g.examples.at(s.id)) > 0:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(all, func(a, b *site) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(len(a.path), len(b.path)))
	})
	return all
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
func (g *generator) steps(s *site) (all []Segment) {
	n := s.node
	whole := s.shape != nil && !s.shape.descend
	switch {
	case whole && (s.shape.like == nil || !n.isStruct() || n.inferred || len(s.shape.values) == 0):
		return nil
	case n.items != nil && (n.items.isStruct() || n.items.isOpaque()):
		return []Segment{{Item: true}}
	case n.values != nil && n.values.isStruct():
		return []Segment{{Key: g.firstKey(s)}}
	}
	for _, name := range n.names {
		// Of a Kubernetes type, only the fields that the operator added are fields of their own.
		if !isBookkeeping(s, name) && (!whole || nodeOfType(s.shape.like).props[name] == nil) {
			all = append(all, Segment{Key: name})
		}
	}
	return all
}

// firstKey returns the key that stands for all entries of a map.
func (g *generator) firstKey(s *site) string {
	for _, example := range append([]any{s.value}, g.examples.at(s.id)...) {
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
func (g *generator) metadataSites() (all []*site) {
	meta := &site{path: PathOf("metadata"), name: "metadata", parent: g.root, value: g.sample["metadata"], present: true}
	text := &node{typ: "string", complex: true} // the server validates metadata
	stringMap := &node{typ: "object", values: text}
	meta.node = (&node{typ: "object", open: true}).setProps(map[string]*node{"labels": stringMap, "annotations": stringMap})
	for _, key := range g.corpus.metadataKeys(g.examples) {
		s := g.field(g.field(meta, key.in), key.name)
		s.key, s.shape = &key, nil
		all = append(all, s)
	}
	return append(all, g.field(meta, "labels"), g.field(meta, "annotations"))
}
