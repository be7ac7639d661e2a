package values

import (
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// siblings returns the changes to other fields that a value at s needs, or false if those changes cannot be made.
// For example, a nodePort needs the type NodePort, and a missing parent needs its required fields.
func (g *generator) siblings(s *site, value any) (with []delta.FieldChange, ok bool) {
	add := func(parent *site, name string, value any) {
		sibling := g.sites.field(parent, name)
		with = slices.DeleteFunc(with, func(c delta.FieldChange) bool { return slices.Equal(c.Path, sibling.path) })
		if !reflect.DeepEqual(value, sibling.value) {
			with = append(with, delta.FieldChange{Path: sibling.path, Value: value, Remove: value == nil})
		}
	}
	for at := s; at.parent != nil; at = at.parent {
		parent := at.parent
		if at.isItem() || parent.id == "" && at.name == "metadata" {
			continue
		}
		needed := map[string]any{}
		if !parent.present {
			needed = jsonobj.MergePatch(asMap(g.seed(parent)), nil)
		}
		g.choose(at, needed)
		at.enable(needed)
		if at == s && named(s.name, "*key") && asString(asMap(parent.value)["name"]) != "" && g.refs.isReference(parent) {
			needed["name"] = g.names.uniqueName(s, 0) // the sample's Secret or ConfigMap lacks the new key
		}
		if at.shape != nil && at.shape.with != "" && (at != s || value == false || !reflect.DeepEqual(value, s.node.zero())) {
			for name, v := range asMap(parse(at.shape.with)) {
				if p := parent.node.props[name]; p != nil && (v == nil || p.accepts(v)) {
					needed[name] = v
				}
			}
		}
		for _, name := range sortedKeys(needed) {
			if name != at.name && parent.node.child(delta.Segment{Key: name}) != nil {
				add(parent, name, needed[name])
			}
		}
	}
	if s.shape != nil && s.shape.mounts {
		return g.withVolumes(s, value, with)
	}
	return with, true
}

// choose adds to needed the changes of siblings that let the sample set a field, if the parent's schema allows only
// one of several branches (oneOf). For example, if a storage has either s3 or gcs, setting s3 needs gcs removed.
// choose also adds the other required fields of the chosen branch. If the field is a discriminator, such as type,
// its branch is not known yet, so choose removes all branches and leaves it to repair to add the right one.
func (g *generator) choose(s *site, needed map[string]any) {
	parent := s.parent.node
	own := slices.IndexFunc(parent.choices, func(names []string) bool { return slices.Contains(names, s.name) })
	if s.present || own < 0 && !slices.Contains(parent.selectors, s.name) {
		return
	}
	for _, name := range slices.Concat(parent.choices...) {
		switch sibling := g.sites.field(s.parent, name); {
		case sibling == nil || name == s.name || parent.isRequired(name):
		case own < 0 || !slices.Contains(parent.choices[own], name):
			needed[name] = nil
		case !sibling.present:
			needed[name] = g.least(sibling, 0)
		}
	}
}

// enable adds to needed the siblings without which the operator would ignore a field. For example, tls.secretName
// needs tls.enabled set to true, and storage.s3 needs storage.type set to s3 and storage.gcs removed. A nil value
// removes a sibling.
func (s *site) enable(needed map[string]any) {
	parent := s.parent.node
	if slices.Contains(parent.switches, s.name) && named(s.name, "enable enabled disable disabled create") {
		return
	}
	for _, name := range parent.switches {
		subject := strings.ToLower(name)
		for _, word := range []string{"enabled", "enable", "disabled", "disable", "create"} {
			subject = strings.Replace(subject, word, "", 1)
		}
		if subject = strings.TrimPrefix(subject, "use"); subject != "" && !named(s.name, subject+"*") {
			continue
		}
		on, current := !named(name, "*disable*"), asMap(s.parent.value)[name]
		if current == nil {
			current = parent.props[name].def == true
		}
		if current != on {
			needed[name] = on
		}
	}
	for _, name := range parent.selectors {
		enum := parent.props[name].enum
		i := slices.IndexFunc(enum, func(choice any) bool { return selects(choice, s.name) })
		if i < 0 {
			continue
		}
		needed[name] = enum[i]
		for other := range asMap(s.parent.value) {
			if !parent.isRequired(other) && other != name && slices.ContainsFunc(enum, func(choice any) bool { return selects(choice, other) }) {
				needed[other] = nil
			}
		}
	}
}

// selects reports whether a value of a union's discriminator selects a field.
func selects(choice any, field string) bool {
	word := strings.NewReplacer("-", "", "_", "", " ", "", "*", "").Replace(asString(choice))
	return word != "" && named(field, word+" "+word+"Config "+word+"Spec "+word+"Options "+word+"Settings")
}

// withVolumes adds a volume for each new mount in a list of volume mounts.
func (g *generator) withVolumes(s *site, mounts any, with []delta.FieldChange) ([]delta.FieldChange, bool) {
	var added []any
	for _, mount := range asList(mounts) {
		if !contains(asList(s.value), mount) {
			added = append(added, map[string]any{"name": asMap(mount)["name"], "emptyDir": map[string]any{}})
		}
	}
	if len(added) == 0 {
		return with, true
	}
	own := strings.Replace(s.name, "olumeMounts", "olumes", 1)
	for above := s.parent; above != nil; above = above.parent {
		for _, name := range []string{own, "volumes", "extraVolumes", "additionalVolumes"} {
			if above.node.props[name] != nil && name != s.name {
				volumes := g.sites.field(above, name)
				return append(with, delta.FieldChange{Path: volumes.path, Value: slices.Concat(asList(volumes.value), added)}), true
			}
		}
	}
	return nil, false
}

const (
	// maxRepairs limits the sets of siblings that repair tries for one value.
	maxRepairs = 24
	// maxSearches limits the searches among the siblings of one site, until one succeeds.
	maxSearches = 12
)

// repair adds changes of siblings to an invalid change until the change is valid, and reports whether it
// succeeded. For example, a rule may allow password only if passwordSecret is removed. Unless search is set,
// repair tries only the changes that made an earlier value valid, because each attempt costs a validation.
func (g *generator) repair(s *site, c *delta.FieldChange, search bool) bool {
	try := func(at *site, more []delta.FieldChange) bool {
		next := *c
		next.With = slices.DeleteFunc(slices.Clone(c.With), func(with delta.FieldChange) bool {
			return slices.ContainsFunc(more, func(m delta.FieldChange) bool { return slices.Equal(m.Path, with.Path) })
		})
		next.With = append(next.With, more...)
		if !g.validator.allows(s, next) {
			return false
		}
		*c, g.repairs[at] = next, more
		return true
	}
	for at := s; at.parent != nil; at = at.parent {
		if known := g.repairs[at]; known != nil && try(at, known) {
			return true
		}
	}
	left := maxRepairs
	for at := s; search && at.parent != nil; at = at.parent {
		at.searches++
		if at.searches > maxSearches && g.repairs[at] == nil {
			continue
		}
		for _, more := range g.repairsFor(at) {
			left--
			if left < 0 {
				return false
			}
			if try(at, more) {
				return true
			}
		}
	}
	return false
}

// repairsFor returns the sets of changes that repair tries for a site. Each set removes or sets siblings that the
// rules of the parent mention: first one sibling at a time, then all together.
func (g *generator) repairsFor(s *site) (all [][]delta.FieldChange) {
	var removeAll, setAll []delta.FieldChange
	for _, name := range relatedFields(s) {
		sibling := g.sites.field(s.parent, name)
		if sibling.present && !s.parent.node.isRequired(name) {
			remove := delta.FieldChange{Path: sibling.path, Remove: true}
			all, removeAll = append(all, []delta.FieldChange{remove}), append(removeAll, remove)
		}
		for i, c := range g.candidatesOf(sibling) {
			set := delta.FieldChange{Path: sibling.path, Value: c.value}
			if i == 0 && !sibling.present {
				setAll = append(setAll, set)
			}
			if i == 0 || sibling.node.isScalar() && (i < maxValues || len(sibling.node.enum) > 0) {
				all = append(all, []delta.FieldChange{set})
			}
		}
	}
	for _, together := range [][]delta.FieldChange{removeAll, setAll} {
		if len(together) > 1 {
			all = append(all, together)
		}
	}
	return all
}

// relatedFields returns the siblings that a validation rule or a oneOf of the parent mentions together with s. If
// the sample lacks the parent, the fields of all its rules count, because creating the parent must satisfy them
// all.
func relatedFields(s *site) (names []string) {
	if s.isItem() {
		return nil
	}
	parent := s.parent.node
	groups := [][]string{parent.alternatives}
	for _, rule := range parent.rules {
		groups = append(groups, strings.FieldsFunc(rule, func(r rune) bool { return !isAlphanumeric(r) }))
	}
	for _, direct := range []bool{true, false} {
		for _, group := range groups {
			if slices.Contains(group, s.name) != direct || !direct && s.parent.present {
				continue
			}
			for _, name := range group {
				if name != s.name && parent.props[name] != nil && !slices.Contains(names, name) && len(names) < maxRepairs {
					names = append(names, name)
				}
			}
		}
	}
	return names
}
