package behaviour

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A pin returns the assertion of a check that the working tree passes and the base fails, or nil if there is none. isExact allows
// the check to state the working tree's value.
type pin func(isExact bool) map[string]any

func fixed(assertion map[string]any) pin {
	return func(bool) map[string]any { return maps.Clone(assertion) }
}

// maxChecks keeps a saved scenario short.
const maxChecks = 4

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// Checks returns new checks that pin the behaviour of the working tree, as entries of a scenario's list expect. It also names the
// existing checks that do so, among them built-in ones.
func (d Delta) Checks() (added []map[string]any, existing []string) {
	taken := map[string]int{}
	for _, one := range d {
		if one.check != "" {
			existing = append(existing, one.check)
		}
		if one.pin == nil || one.Incidental || len(added) == maxChecks || one.IsEffort() && len(added) > 0 {
			continue
		}
		if entry := one.pin(one.isExact); entry != nil {
			name := one.Name()
			if taken[name]++; taken[name] > 1 {
				name += "-" + strconv.Itoa(taken[name])
			}
			entry["name"], added = name, append(added, entry)
		}
	}
	return added, existing
}

// Name returns a short name for a check or a file, such as "deployment-replicas".
func (d *RevisionDifference) Name() string {
	name := cmp.Or(d.check, string(d.Aspect))
	if d.Subject == "" {
		name = state.BareKind(d.Object.Kind) + " " + cmp.Or(d.Field[strings.LastIndexAny(d.Field, "./[")+1:], state.Role(d.Object.Name))
	}
	return strings.Trim(fmt.Sprintf("%.50s", notInName.ReplaceAllString(strings.ToLower(name), "-")), "-")
}

// FailedBuiltIn returns a built-in check that the run fails, or "". No scenario with the same events can pass then.
func (r *Observation) FailedBuiltIn() string {
	for _, o := range r.Outcomes {
		if o.Failed && (builtIn[o.check] != "" || slices.Contains([]string{check.TimelineHappens, check.Unserved, check.NoLeak}, o.check)) {
			return o.check
		}
	}
	return ""
}

// holds returns the assertion that an expression is true at the moment of a match. The moments of other than settled matches are
// too close to a write, which another run may make a little later.
func (p *pair) holds(m *match, expression string, namesAbsent bool) map[string]any {
	if !m.isSettled() || m.when[head].at < time.Second {
		return nil
	}
	assertion := map[string]any{"eventually": expression, "of": syntax.ShortDuration((m.when[head].at - time.Second).Truncate(time.Millisecond)), "within": "0s"}
	if m.when[head].step == p.sides[head].to() {
		assertion = map[string]any{"eventually": expression, "within": syntax.ShortDuration(m.when[head].at), "lasting": true}
	}
	if namesAbsent {
		assertion["allowAbsent"] = true
	}
	return assertion
}

// selection returns the expression for the object of a match. For a generated name it returns a list, and for a drawn one "".
func (m *match) selection() (expression string, isList bool) {
	switch key := m.role.Key(); {
	case m.role == cmp.Or(m.objects[:]...).Ref:
		return fmt.Sprintf("object(%q, %q)", m.role.Kind, key), false
	case strings.Contains(key, "<"):
		return "", false
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(m.role.Name), `\*`, "[a-z0-9]{5,}") + "$"
	return fmt.Sprintf("objects(%q).filter(o, o.metadata.name.matches(%q))", m.role.Kind, pattern), true
}

func (p *pair) pinExistence(m *match) pin {
	selection, isList := m.selection()
	exists, isAbsent := selection+" != null", m.counts[head] == 0
	if isList {
		exists = selection + ".size() > 0"
	}
	switch {
	case selection == "":
		return nil
	case m.isGone && isAbsent:
		return fixed(map[string]any{"never": exists, "allowAbsent": true})
	case m.isGone:
		return fixed(map[string]any{"eventually": exists, "within": syntax.ShortDuration(p.sides[head].end().at)})
	case isList:
		return fixed(p.holds(m, fmt.Sprintf("%s.size() == %d", selection, m.counts[head]), isAbsent))
	case isAbsent:
		return fixed(p.holds(m, selection+" == null", true))
	}
	return fixed(p.holds(m, exists, false))
}

// pinField pins the value of a leaf, or else that the leaf is present or absent.
func (p *pair) pinField(m *match, leaf oracle.Difference) pin {
	selection, isList := m.selection()
	if selection == "" || max(m.counts[base], m.counts[head]) > 1 {
		return nil
	}
	if isList {
		selection += "[0]"
	}
	var exact, vague map[string]any
	assert := func(w walk, side int, from, negation string) map[string]any {
		if test := w.test(from, "", m.objects[side].Content()); test != "" {
			return p.holds(m, negation+test, negation != "")
		}
		return nil
	}
	switch leaf.Change {
	case oracle.Missing: // dyn, because the working tree's schema may lack the field
		return fixed(assert(walk{field: leaf.Field}, base, "dyn("+selection+")", "!"))
	case oracle.Extra:
		vague = assert(walk{field: leaf.Field}, head, selection, "")
	}
	issued := func(text string) string {
		return state.Blur(digest.ReplaceAllString(sourcePosition.ReplaceAllString(text, "*"), ""))
	}
	kept := func(text string) string { return digest.ReplaceAllString(text, "") }
	hasAlias := slices.ContainsFunc(p.sides[head].aliases, func(one [2]string) bool { return strings.Contains(jsonobj.Format(leaf.Found), one[1]) })
	value := m.objects[head].Last().Fields().Leaves[leaf.Field]
	if value != nil && !hasAlias && (p.sides[head].requested.Has(fmt.Sprint(value)) || reflect.DeepEqual(mapTexts(value, nil, issued), mapTexts(value, nil, kept))) {
		exact = assert(walk{field: leaf.Field, isExact: true}, head, selection, "")
	}
	return func(isExact bool) map[string]any {
		if isExact && exact != nil {
			return maps.Clone(exact)
		}
		return maps.Clone(vague)
	}
}

// A walk translates a path of package state into a CEL expression. It reads the object, because a key may contain dots.
type walk struct {
	field string
	// isExact tests the leaf's value. Otherwise the expression tests its presence, with optional selections.
	isExact bool
	// lists counts the enclosing lists.
	lists int
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// test returns the expression, or "" if the field is not below path. from is the expression for value, which is at that path.
func (w walk) test(from, path string, value any) string {
	switch {
	case !strings.HasPrefix(w.field, path):
		return ""
	case path == w.field && w.isExact:
		return from + " == " + jsonobj.Format(value)
	case path == w.field:
		return from + ".hasValue()"
	}
	if list, is := value.([]any); is {
		return w.testItems(from, path, list)
	}
	fields, _ := value.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		optional := "?"
		if w.isExact {
			optional = ""
		}
		selector := fmt.Sprintf("[%s%q]", optional, key)
		if identifier.MatchString(key) && !slices.Contains([]string{"in", "null", "true", "false"}, key) {
			selector = "." + optional + key
		}
		if found := w.test(from+selector, strings.TrimPrefix(path+"."+key, "."), fields[key]); found != "" {
			return found
		}
	}
	return ""
}

func (w walk) testItems(from, path string, list []any) string {
	if !w.isExact {
		from += ".orValue([])"
	}
	item := string(rune('a' + w.lists))
	w.lists++
	for i, name := range state.ItemNames(path, list) {
		below := path + "[" + name + "]"
		if below == w.field { // a finalizer
			return fmt.Sprintf("(%s in %s)", jsonobj.Format(list[i]), from)
		}
		fields, _ := list[i].(map[string]any)
		key := slices.IndexFunc(state.ItemKeys, func(key string) bool { return fmt.Sprint(fields[key]) == name })
		if inner := w.test(item, below, fields); inner != "" && key >= 0 {
			tests := []string{fmt.Sprintf("%s.%s == %s", item, state.ItemKeys[key], jsonobj.Format(fields[state.ItemKeys[key]])), inner}
			return fmt.Sprintf("%s.exists(%s, %s)", from, item, strings.Join(slices.Compact(tests), " && "))
		}
	}
	return ""
}

// pinNoRequest pins that the working tree never sends a request. The check rate does not tell subresources apart.
func (p *pair) pinNoRequest(request RequestType) pin {
	sender := func(r *recording) string {
		for i := range r.Trace.Steps {
			if s := r.Trace.Steps[i].Point; r.isOperator(s.Process) && s.Verb == request.Verb && s.Kind == request.Kind {
				return s.Process
			}
		}
		return ""
	}
	if sender(p.sides[head]) != "" {
		return nil
	}
	return fixed(map[string]any{"rate": map[string]any{"process": sender(p.sides[base]), "verb": request.Verb, "kind": request.Kind, "atMost": 0, "per": "1s"}})
}
