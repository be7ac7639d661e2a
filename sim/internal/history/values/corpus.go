package values

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// These limit the size of a Corpus.
const (
	maxExamples      = 300 // of one kind
	maxValuesAtPath  = 8
	maxIndexedValues = 500_000
)

// A Corpus holds what a repository says about the values of fields. A nil Corpus is empty. A Corpus
// is safe for concurrent use.
type Corpus struct {
	operator *discover.Operator
	kinds    map[schema.GroupKind]*examples
	byName   map[string][]any           // the values of all the operator's kinds, by field name
	samples  map[string]discover.Sample // one of each kind that a field may refer to, by kind
	dataKeys map[referent][]string      // the keys of the repository's Secrets and ConfigMaps
	keys     []metadataKey
	indexed  int
}

// examples holds the repository's objects of one kind.
type examples struct {
	objects []objects.RepositoryObject
	byPath  map[string][]any // distinct values; all items of a list count as its first
}

func (e *examples) at(path string) []any { return e.byPath[path] }

func newCorpus() *Corpus {
	return &Corpus{kinds: map[schema.GroupKind]*examples{}, byName: map[string][]any{}, samples: map[string]discover.Sample{}, dataKeys: map[referent][]string{}}
}

// Collect reads the examples and the Go source of an operator's repository.
func Collect(o *discover.Operator) *Corpus {
	c := newCorpus()
	c.operator = o
	for _, s := range o.Samples {
		c.addKind(s)
	}
	for _, example := range o.Examples() {
		c.add(example)
	}
	c.keys = keysInSource(o.GoSources())
	return c
}

// CorpusOf returns a corpus of the given objects, such as those of a scenario. A field that refers to
// one of their custom kinds gets a copy of the first object of that kind.
func CorpusOf(manifests []map[string]any) *Corpus {
	c := newCorpus()
	for _, content := range manifests {
		o := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: asMap(jsonobj.Clone(content))}}
		o.Cluster = o.GetNamespace() == ""
		if group := o.GroupVersionKind().Group; strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
			c.addKind(discover.Sample{RepositoryObject: o})
		}
		c.add(o)
	}
	return c
}

func (c *Corpus) addKind(s discover.Sample) {
	if kind := s.GroupVersionKind().GroupKind(); c.kinds[kind] == nil {
		c.kinds[kind] = &examples{byPath: map[string][]any{}}
	}
	if _, known := c.samples[s.GetKind()]; !known && !s.Builtin {
		c.samples[s.GetKind()] = s
	}
}

func (c *Corpus) add(o objects.RepositoryObject) {
	if r := (referent{o.GetKind(), o.GetName()}); (r.kind == "Secret" || r.kind == "ConfigMap") && c.dataKeys[r] == nil {
		keys := slices.Concat(sortedKeys(asMap(o.Object["data"])), sortedKeys(asMap(o.Object["stringData"])))
		c.dataKeys[r] = keys[:min(len(keys), maxEntries)]
	}
	if e := c.kinds[o.GroupVersionKind().GroupKind()]; e != nil && len(e.objects) < maxExamples {
		e.objects = append(e.objects, o)
		eachValue(nil, o.Object, func(p delta.Path, value any) {
			if c.indexed++; c.indexed > maxIndexedValues {
				return
			}
			remember(e.byPath, p.String(), value)
			if last := p[len(p)-1]; !last.Item && p[0].Key != "metadata" {
				remember(c.byName, last.Key, value)
			}
		})
	}
}

func remember(index map[string][]any, key string, value any) {
	if known := index[key]; len(known) < maxValuesAtPath && !contains(known, value) {
		index[key] = append(known, value)
	}
}

// eachValue visits the parts of a value in a fixed order. Every list item has the index 0.
func eachValue(p delta.Path, value any, visit func(delta.Path, any)) {
	if value == nil || len(p) > maxSchemaDepth {
		return
	}
	if len(p) > 0 {
		visit(p, value)
	}
	for _, key := range sortedKeys(asMap(value)) {
		eachValue(p.Key(key), asMap(value)[key], visit)
	}
	for _, item := range asList(value) {
		eachValue(p.Index(0), item, visit)
	}
}

func (c *Corpus) examplesOf(sample map[string]any) *examples {
	if c != nil {
		if e := c.kinds[(&unstructured.Unstructured{Object: sample}).GroupVersionKind().GroupKind()]; e != nil {
			return e
		}
	}
	return &examples{}
}

func (c *Corpus) keysOf(r referent) []string {
	if c == nil {
		return nil
	}
	return c.dataKeys[r]
}

// kindNamedBy returns the operator's kind to which a field such as clusterRef or clusterName
// refers, or "". own is the kind that has the field.
func (c *Corpus) kindNamedBy(field, own string) (found string) {
	if c == nil {
		return ""
	}
	subject := field
	for _, suffix := range []string{"Ref", "Refs", "Reference", "Name", "Names"} {
		subject = strings.TrimSuffix(subject, suffix)
	}
	for _, kind := range sortedKeys(c.samples) {
		if kind != own && strings.EqualFold(subject, kind) {
			return kind
		}
		// With a suffix, the field may leave out the product: clusterRef names a RedisCluster.
		match := subject != field && (named(subject, "*"+kind) || named(field, "*ref") && named(kind, "*"+subject))
		if match && kind != own && len(kind) > len(found) {
			found = kind
		}
	}
	return found
}

// copyOf returns the manifests for a reference to one of the operator's own kinds: the objects that the kind's
// sample refers to, and then that sample under the referenced name. It returns nil for other kinds.
func (c *Corpus) copyOf(r referent, namespace string) (all []map[string]any) {
	if c == nil {
		return nil
	}
	s, ok := c.samples[r.kind]
	if !ok {
		return nil
	}
	s.Related, s.Foreign = slices.Clone(s.Related), nil
	s.MoveTo(namespace)
	for _, related := range s.Related {
		if s.RefersTo(related) {
			all = append(all, related.Manifest())
		}
	}
	return append(all, delta.Apply(s.Manifest(), delta.FieldChange{Path: delta.PathOf("metadata", "name"), Value: r.name}, delta.FieldChange{Path: delta.PathOf("metadata", "uid"), Remove: true}))
}

// ambiguousNames mean something else in each struct, or must be unique.
const ambiguousNames = "*name key value values type kind mode spec template config metadata group apiVersion apiGroup id *image *version *tag size items " + portNames

// fromRepository returns the harmless values that the repository has at the path of a site, or else
// for fields of the same name.
func (g *generator) fromRepository(s *site) (all []any) {
	found := g.sites.examples.at(s.id)
	if len(found) == 0 && g.corpus != nil && !s.isItem() && s.key == nil && s.node.typ != "" && !named(s.name, ambiguousNames) {
		found = slices.DeleteFunc(slices.Clone(g.corpus.byName[s.name]), func(v any) bool { return !s.node.accepts(v) })
	}
	for _, value := range found {
		if contains([]any{s.value}, value) || s.node.typ == "boolean" {
			continue
		}
		value = g.harmless(s, value)
		if list := asList(value); list != nil && s.shape != nil && s.shape.extend {
			value = slices.Concat(asList(s.value), slices.DeleteFunc(list, func(item any) bool { return collides(asList(s.value), item) }))
		}
		if value != nil && !contains([]any{s.node.zero()}, value) {
			all = append(all, value)
		}
	}
	return all
}
