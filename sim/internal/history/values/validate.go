package values

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// maxWork limits the API server's validations in one call of Fields. Each costs workPerValidation,
// and one more for each property that it visits.
const (
	maxWork           = 40_000_000
	workPerValidation = 3000
)

// A validator decides whether the API server would accept a changed sample. The server's validation is slow for
// large schemas, so the validator avoids it where it can, remembers its verdicts and counts its cost.
type validator struct {
	kind     *KindSchema
	sites    *siteTree
	verdicts map[memo.Hash]bool // by the hash of the new and the old object
	work     int                // the cost so far; see maxWork
}

func newValidator(k *KindSchema, sites *siteTree) *validator {
	return &validator{kind: k, sites: sites, verdicts: map[memo.Hash]bool{}}
}

// allows reports whether the sample is valid with a change. It asks the API server only if the
// change touches a constraint that accepts does not check.
func (v *validator) allows(s *site, c delta.FieldChange) bool {
	object := delta.ApplyShared(v.sites.sample, c)
	decided, ruled := s.node.decides(c.Value), false
	for above := s.parent; above != nil; above = above.parent {
		if value, _ := above.path.Get(object); !above.node.acceptsShallow(value) {
			return false
		}
		ruled = ruled || above.node.complex
	}
	for _, with := range c.With {
		n := v.sites.siteAt(with.Path).node
		if !with.Remove && !n.accepts(with.Value) {
			return false
		}
		decided = decided && n.decides(with.Value)
	}
	if decided && !ruled {
		return true
	}
	if hidden := s.hidden(); decided && hidden != nil {
		// Without the part that no rule reads, the changes to many fields are the same object.
		object = delta.ApplyShared(object, delta.FieldChange{Path: hidden.path, Value: hidden.value, Remove: !hidden.present})
	}
	return v.valid(object, nil)
}

// hidden returns the largest part of the sample around s that no validation rule can see, or nil. That part is
// an optional field: no rule above the field mentions its name, and no rule stands between the field and s.
// For example, if the only rule of a CRD compares spec.min with spec.max, all of spec.backup is hidden. A change
// to spec.backup.bucket then cannot break the rule, so the API server need not evaluate it again.
func (s *site) hidden() (found *site) {
	for at := s; at.parent != nil && !at.node.complex; at = at.parent {
		parent := at.parent.node
		if at.isItem() || parent.props[at.name] == nil || parent.limits != nil || !at.present && slices.Contains(parent.required, at.name) {
			continue
		}
		if !at.hasAbove(func(n *node) bool { return n.mayRead(at.name) }) {
			found = at
		}
	}
	return found
}

// mayRead reports whether the constraints of a node may depend on a property of the given name, at any depth below
// the node.
func (n *node) mayRead(name string) bool {
	if n.complex && len(n.rules)+len(n.alternatives) == 0 {
		return true
	}
	if strings.ContainsAny(name, "./-") || strings.Contains(name, "__") {
		return n.complex // CEL escapes such a name
	}
	return slices.Contains(n.alternatives, name) || slices.ContainsFunc(n.rules, func(rule string) bool { return strings.Contains(rule, name) })
}

func (s *site) hasAbove(test func(*node) bool) bool {
	return s.parent != nil && (test(s.parent.node) || s.parent.hasAbove(test))
}

// valid validates an object with the API server's code, and counts the work.
func (v *validator) valid(object, old map[string]any) bool {
	id := kind.Identify(map[string]any{"object": object, "old": old})
	verdict, known := v.verdicts[id]
	if !known {
		v.work += workPerValidation + v.kind.root.width(object)
		verdict = v.kind.Valid(object, old) == nil
		v.verdicts[id] = verdict
	}
	return verdict
}

// width returns the number of properties of the structs in a value. The API server's validation
// visits them all, and again for each rule.
func (n *node) width(value any) (sum int) {
	if n == nil {
		return 0
	}
	for key, inner := range asMap(value) {
		sum += n.child(delta.Segment{Key: key}).width(inner)
	}
	for _, item := range asList(value) {
		sum += n.items.width(item)
	}
	return sum + len(n.props)*(1+len(n.rules))
}

var saysImmutable = regexp.MustCompile(`(?i)\b(field|value|it|this) is immutable|(^|\. |\n)immutable\b`)

// wholeOld matches a rule that uses the old value as a whole.
var wholeOld = regexp.MustCompile(`oldSelf($|[^.])`)

// isComparedWithOld reports whether validation may compare a site, or the named property of the site, with its
// value before an update, as the rule "self == oldSelf" does.
func (s *site) isComparedWithOld(property string) bool {
	compares := func(rule string) bool {
		return strings.Contains(rule, "oldSelf") && (!s.node.isStruct() || strings.Contains(rule, property) || wholeOld.MatchString(rule))
	}
	return s.node.goType && s.node.complex || slices.ContainsFunc(s.node.rules, compares) || s.parent != nil && s.parent.isComparedWithOld(s.name)
}

// isImmutable reports whether a field's description calls it immutable, or validation refuses the update to each
// of the values.
func (v *validator) isImmutable(s *site, values []delta.FieldChange) bool {
	if strings.Contains(s.node.description, "mmutable") && saysImmutable.MatchString(s.node.description) {
		return true
	}
	if !s.isComparedWithOld("") {
		return false
	}
	old := v.sites.sample
	if !s.present && len(values) > 1 { // a rule on the field itself applies only once it is set
		old, values = delta.ApplyShared(old, values[0]), values[1:]
	}
	return !slices.ContainsFunc(values, func(c delta.FieldChange) bool { return v.valid(delta.ApplyShared(v.sites.sample, c), old) })
}
