package values

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxUsualEdits is how many fields of a kind get a usual edit.
const maxUsualEdits = 5

// UsualEdits returns the edits that users make most often, in this order: another replica count, a newer image or
// version, a larger volume, another value of each enum, and a toggled pause switch. The schema accepts each as an
// update of the sample. For example, 3 replicas become 4, or 5 if the schema allows only 1, 3 and 5.
//
// No two of the fields have the same name. The choice of fields must not change, because scenarios such as
// gear-replicas-changed are named after them, and baseline files hold those names.
func (k *KindSchema) UsualEdits(sample map[string]any) []delta.FieldChange {
	if k.root.props["spec"] == nil {
		return nil
	}
	sites := newSiteTree(k.root, asMap(jsonobj.Clone(sample)), nil)
	spec, e := sites.field(sites.root, "spec"), usualEditor{}
	if k.Valid(sample, nil) == nil {
		e.validator = newValidator(k, sites)
	}
	var topLevel []*site
	for _, name := range spec.node.names {
		topLevel = append(topLevel, sites.field(spec, name))
	}
	given := sites.presentBelow(spec)

	edits := e.editsOf(topLevel, otherCounts, maxUsualEdits)
	if len(edits) == 0 {
		edits = e.editsOf(given, otherCounts, 1)
	}
	edits = slices.Concat(edits, e.editsOf(given, newerVersions, 1), e.editsOf(given, largerVolumes, 1),
		e.editsOf(topLevel, otherChoices, maxUsualEdits), e.editsOf(topLevel, toggledPause, maxUsualEdits))
	seen := map[string]bool{}
	edits = slices.DeleteFunc(edits, func(c delta.FieldChange) bool { // a version may also be an enum
		name := c.Path[len(c.Path)-1].Key
		repeated := seen[name]
		seen[name] = true
		return repeated
	})
	return edits[:min(len(edits), maxUsualEdits)]
}

// presentBelow returns the fields that the sample sets below s, depth first and in the order of their names.
func (t *siteTree) presentBelow(s *site) (all []*site) {
	var steps []delta.Segment
	for _, key := range sortedKeys(asMap(s.value)) {
		steps = append(steps, delta.Segment{Key: key})
	}
	for i := range asList(s.value) {
		steps = append(steps, delta.Segment{Index: i, Item: true})
	}
	for _, step := range steps {
		c := t.child(s, step)
		if c == nil { // the API server prunes the field
			continue
		}
		if !step.Item {
			all = append(all, c)
		}
		all = append(all, t.presentBelow(c)...)
	}
	return all
}

// A usualEditor chooses the values of usual edits.
type usualEditor struct {
	// validator is nil if the schema rejects the sample itself, for example because a webhook fills in a required field.
	// A value then has to satisfy only the schema of its own field.
	validator *validator
}

func (e usualEditor) allows(s *site, c delta.FieldChange) bool {
	v := e.validator
	return s.node.accepts(c.Value) && (v == nil || v.allows(s, c) && !v.isImmutable(s, []delta.FieldChange{c}))
}

// editsOf returns edits for at most limit of the sites. Each site gets the first valid one of the values that propose
// returns for it, or else of its enum. propose returns nil for a site that is not to be edited.
func (e usualEditor) editsOf(sites []*site, propose func(*site) []any, limit int) (all []delta.FieldChange) {
	for _, s := range sites {
		proposed := propose(s)
		if len(proposed) == 0 || len(all) == limit {
			continue
		}
		for _, value := range slices.Concat(proposed, s.node.enum) {
			c := delta.FieldChange{Path: s.path, Value: value}
			differs := value != nil && value != "" && !reflect.DeepEqual(value, s.effective())
			if differs && e.allows(s, c) {
				all = append(all, c)
				break
			}
		}
	}
	return all
}

// effective returns the value that the operator sees at a site: the sample's, or else the schema's default.
func (s *site) effective() any {
	if s.present {
		return s.value
	}
	return s.node.def
}

func otherCounts(s *site) []any {
	count, isCount := s.effective().(int64)
	if !isCount || !named(s.name, "replicas size instances nodes members") {
		return nil
	}
	return append([]any{count + 1}, numbers(s.node, s.name, count)...)
}

// newerVersions increments an image tag or a version, which makes most operators replace their pods.
func newerVersions(s *site) []any {
	next := nextVersion(s.name, asString(s.value))
	if next == "" || !named(s.name, "*image *version") {
		return nil
	}
	return []any{next}
}

func largerVolumes(s *site) []any {
	if _, err := resource.ParseQuantity(asString(s.value)); err != nil || !named(s.name, "storage *size") {
		return nil
	}
	return quantities(s.name, asString(s.value))
}

func otherChoices(s *site) []any {
	if s.node.typ != "string" {
		return nil
	}
	return s.node.enum
}

func toggledPause(s *site) []any {
	if s.node.typ != "boolean" || !named(s.name, "suspend suspended pause paused") {
		return nil
	}
	return []any{s.effective() != true}
}
