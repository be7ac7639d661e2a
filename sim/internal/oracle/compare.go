package oracle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Compare returns how found differs from expected in what the processes under test wrote, in the
// status of the user's objects and in the health of pods, the most telling difference first.
func Compare(expected, found State, waivers []Waiver) []Difference {
	c := comparison{expected: expected, found: found}
	return present(unwaived(c.diffs(), waivers))
}

// A comparison finds the differences between two states.
type comparison struct {
	expected, found State
	// later is true if found is a later state of the same run. Every change that the operator made
	// in between then counts. Otherwise the states are of two runs, in which the scheduler and
	// elections may have decided differently.
	later bool
	// synonyms replaces the names that differ between two runs: those of nodes and of paired objects.
	synonyms *strings.Replacer
}

// roleOf returns an object's name without its generated parts.
func roleOf(o *object) engine.Ref {
	role := o.ref
	if prefix := standin.String(o.content(), "metadata", "generateName"); prefix != "" {
		role.Name = prefix + "*"
	}
	role.Name = generatedName(role.Name)
	return role
}

// numberedRole is like roleOf, and also drops the serial numbers of pods and claims.
func numberedRole(o *object) engine.Ref {
	role := roleOf(o)
	if numbered.match(role.Kind, "") {
		role.Name = ordinal.ReplaceAllString(role.Name, "-*")
	}
	return role
}

func (c *comparison) diffs() (all []diff) {
	pairs := c.pairs()
	var synonyms []string
	for _, p := range pairs {
		if p.expected != nil && p.found != nil && (p.expected.ref != p.found.ref || p.found.ref.Kind == "Node") {
			synonyms = append(synonyms, p.expected.ref.Name, "*", p.found.ref.Name, "*")
		}
	}
	c.synonyms = strings.NewReplacer(synonyms...)
	for _, p := range pairs {
		if p.expected != nil && p.found != nil {
			all = append(all, c.fieldDiffs(p.expected, p.found)...)
			continue
		}
		if p.Object, p.Change = p.object().ref, Missing; p.found != nil {
			p.Change = Extra
		}
		if c.existenceCounts(p) {
			all = append(all, p)
		}
	}
	if c.later {
		return all
	}
	for _, t := range c.found.newTroubles(c.expected) {
		if t.object.ref.Kind == "Pod" {
			all = append(all, diff{Difference: Difference{Object: t.object.ref, Change: Stuck, Expected: "ready", Found: t.what}, found: t.object})
		}
	}
	return all
}

// pairs matches the objects of both states by name, and the rest by role, newest first. It leaves out
// finished Jobs and pods, which are records of the past.
func (c *comparison) pairs() (all []diff) {
	isPast := func(o *object) bool { return !o.custom && isFinished(o) }
	unmatched := map[engine.Ref][]*object{}
	for _, o := range newestFirst(c.found) {
		if !isPast(o) && (c.expected.objects[o.ref] == nil || isPast(c.expected.objects[o.ref])) {
			unmatched[numberedRole(o)] = append(unmatched[numberedRole(o)], o)
		}
	}
	for _, o := range newestFirst(c.expected) {
		other := c.found.objects[o.ref]
		if isPast(o) || other != nil && isPast(other) && o.ref.Kind == "Job" {
			continue
		}
		if other == nil || isPast(other) {
			other = nil
			if role := numberedRole(o); len(unmatched[role]) > 0 {
				other, unmatched[role] = unmatched[role][0], unmatched[role][1:]
			}
		}
		all = append(all, diff{expected: o, found: other})
	}
	for _, role := range slices.SortedFunc(maps.Keys(unmatched), compareRefs) {
		for _, o := range unmatched[role] {
			all = append(all, diff{found: o})
		}
	}
	return all
}

func newestFirst(s State) []*object {
	return slices.SortedFunc(maps.Values(s.objects), func(a, b *object) int {
		return cmp.Or(cmp.Compare(b.created(), a.created()), compareRefs(a.ref, b.ref))
	})
}

// existenceCounts reports whether it matters that only one state has an object.
func (c *comparison) existenceCounts(d diff) bool {
	o := d.object()
	if c.later && d.Change == Missing && o.deleter == byOperator && o.terminating() {
		return true // the operator has removed a finalizer
	}
	if o.creator() != byOperator || o.terminating() || isFinished(o) || o.startup || o.record && !c.later {
		return false
	}
	other := c.found
	if d.Change == Extra {
		other = c.expected
	}
	if kept.match(o.ref.Kind, "") && (d.Change == Extra || c.later) || o.ref.Kind == "Job" && !c.later && d.Change == Missing {
		return false
	}
	role := roleOf(o)
	if role == o.ref || !revisions.match(o.ref.Kind, "") && standin.Field(o.content(), "metadata", "generateName") != nil {
		return true
	}
	// An old revision is one of several objects with the same role.
	return !slices.ContainsFunc(other.sorted(), func(sibling *object) bool { return roleOf(sibling) == role })
}

func (c *comparison) fieldDiffs(expected, found *object) (all []diff) {
	if expected.last() == found.last() || !found.isSpec() && expected.touched == never && found.touched == never ||
		!c.later && (found.creator() == byCluster || found.terminating()) {
		return nil
	}
	if c.later && found.creator() == byOperator && expected.uid() != found.uid() && expected.deleter == byOperator {
		all = append(all, diff{Difference{Object: found.ref, Change: Recreated}, expected, found})
	}
	want, got := expected.last().fields().leaves, found.last().fields().leaves
	for _, field := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
		if equal(want[field], got[field]) {
			continue
		}
		if d := newDiff(expected, found, field); c.isEvidence(d) && c.isOperators(d) {
			all = append(all, d)
		}
	}
	return all
}

// newDiff returns the difference in a field that is not the same in both objects.
func newDiff(expected, found *object, field string) diff {
	d := Difference{Object: found.ref, Field: field, Change: Changed, Expected: expected.last().fields().leaves[field], Found: found.last().fields().leaves[field]}
	switch {
	case d.Expected == nil:
		d.Change = Extra
	case d.Found == nil:
		d.Change = Missing
	}
	return diff{d, expected, found}
}

// isOperators reports whether the operator answers for a difference: it wrote the field on one side,
// and nobody overwrote it on either.
func (c *comparison) isOperators(d diff) bool {
	if d.found.isSpec() && isStatus(d.Field) {
		return true
	}
	if d.found.isSpec() && (strings.HasPrefix(d.Field, "spec.") || strings.HasPrefix(d.Field, "metadata.")) {
		return false
	}
	foundBy, foundLater := d.found.writer(d.Field)
	if c.later {
		return foundBy == byOperator
	}
	expectedBy, expectedLater := d.expected.writer(d.Field)
	if foundLater && foundBy != byOperator || expectedLater && expectedBy != byOperator {
		return false
	}
	return foundBy == byOperator || expectedBy == byOperator
}

// isEvidence reports whether a difference in a field is more than a trace of the history.
func (c *comparison) isEvidence(d diff) bool {
	kind, value := d.Object.Kind, fmt.Sprint(d.Found)
	if d.Found == nil {
		value = fmt.Sprint(d.Expected)
	}
	switch {
	case alike(d.Expected, d.Found, c.blurOf(d)), isDefaultPullPolicy(d):
		return false
	case d.Change != Changed && blur(value) == "*" && kind != "Secret": // a stamp
		return false
	case isBookkeeping(d) && !c.isRequested(d):
		return false
	case kind == "Pod" && !c.later && podRole.MatchString(value):
		return false
	case isStatus(d.Field):
		return d.found.custom && c.statusIsEvidence(d)
	}
	return true
}

func (c *comparison) blurOf(d diff) func(string) string {
	return func(text string) string {
		if !c.later && !placement.MatchString(d.Field) {
			text = c.synonyms.Replace(text)
		}
		if text = blur(text); !c.later && elected.match(d.Object.Kind, d.Field) {
			text = ordinal.ReplaceAllString(text, "-*")
		}
		return text
	}
}

// statusIsEvidence reports whether a difference in a status says that the object is worse off, or
// out of date. A status may well tell what happened earlier.
func (c *comparison) statusIsEvidence(d diff) bool {
	if list, name, isCondition := strings.Cut(d.Field, "onditions["); isCondition {
		name, field, _ := strings.Cut(name, "]")
		switch {
		case field != ".status":
			return false
		case c.later && d.Change == Changed:
			return true
		case badCondition.MatchString(name):
			return d.Found == "True" && list == "status.c"
		}
		return goodCondition.MatchString(name) && (d.Expected == "True" || c.later && d.Found == "True")
	}
	expected, _ := d.Expected.(string)
	found, _ := d.Found.(string)
	if _, isList := d.Found.([]any); isList && !c.later || restingWord.MatchString(expected) && restingWord.MatchString(found) {
		return false
	}
	isZero := func(value any) bool {
		return value == nil || slices.Contains([]string{"0", "false", ""}, fmt.Sprint(value))
	}
	return (!isZero(d.Expected) || !isZero(d.Found)) && (c.later || d.Change != Extra)
}

// isDefaultPullPolicy reports whether a difference is in an imagePullPolicy that the server derived
// from the first image of the container.
func isDefaultPullPolicy(d diff) bool {
	container, is := strings.CutSuffix(d.Field, ".imagePullPolicy")
	derived := func(o *object) any {
		image, _ := o.revisions[0].fields().leaves[container+".image"].(string)
		if name := image[strings.LastIndex(image, "/")+1:]; strings.HasSuffix(name, ":latest") || !strings.Contains(name, ":") {
			return "Always"
		}
		return "IfNotPresent"
	}
	return is && d.Expected == derived(d.expected) && d.Found == derived(d.found)
}
