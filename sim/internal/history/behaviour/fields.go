package behaviour

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// compareFields compares an object that both sides have.
func (p *pair) compareFields(m *match) {
	before, after := m.objects[base], m.objects[head]
	isOld := before.Last().Step < p.sides[base].From && after.Last().Step < p.sides[head].From
	if isOld || after.Creator() == state.ByCluster && !before.IsWrittenByOperator() && !after.IsWrittenByOperator() {
		return
	}
	for _, field := range p.differingFields(m.objects) {
		aspect := p.aspectOf(m, field)
		if aspect == "" || p.isWaived(m.role.Kind, field) || p.lags(m, base, field) || p.lags(m, head, field) {
			continue
		}
		leaf := state.NewDiff(before, after, field)
		widest := state.Ranked([]state.Diff{leaf})[0] // the highest field that one side lacks
		p.addField(m, aspect, widest, p.pinField(m, leaf.Difference))
	}
	if !m.when[base].isIdle || !m.when[head].isIdle || !before.IsWrittenByOperator() && !after.IsWrittenByOperator() {
		return
	}
	if field := "metadata.deletionTimestamp"; before.Terminating() != after.Terminating() && !p.isWaived(m.role.Kind, field) {
		d := oracle.Difference{Object: after.Ref, Field: field, Change: oracle.Missing, Expected: "(set)"}
		if after.Terminating() {
			d.Change, d.Expected, d.Found = oracle.Extra, nil, d.Expected
		}
		p.addField(m, Objects, d, p.pinField(m, d))
	}
	for _, key := range slices.Sorted(maps.Keys(after.Content())) {
		if key != "metadata" && (key != "status" || after.Custom) { // finalizers and owners are sets
			p.compareOrder(m, key, before.Content()[key], after.Content()[key])
		}
	}
}

func (p *pair) addField(m *match, aspect Aspect, found oracle.Difference, guard pin) {
	d := &RevisionDifference{Aspect: aspect, Difference: found, At: m.when[head].at, pin: guard}
	d.texts = [2]string{p.sides[base].plain(found.Expected), p.sides[head].plain(found.Found)}
	if before, after := isGenerationOf(m.objects[base], found.Expected), isGenerationOf(m.objects[head], found.Found); before != after && strings.HasSuffix(d.Field, ".observedGeneration") {
		d.texts = [2]string{fmt.Sprint(before), fmt.Sprint(after)} // the numbers may vary with the seed, but not whether they are current
	}
	// A number or a digest outside the spec may count reconciles, or measure a time.
	shape := func(text string) string { return digits.ReplaceAllString(digest.ReplaceAllString(text, ""), "") }
	mayCount := (!strings.HasPrefix(d.Field, "spec.") || strings.Contains(d.Field, ".annotations.")) && shape(d.texts[base]) == shape(d.texts[head])
	d.Fragile = !m.isSettled() || mayCount
	p.add(m.role.String()+" "+d.Field, d)
}

// differingFields returns the leaves that differ in more than what the simulation has issued.
func (p *pair) differingFields(objects [2]*state.Object) (all []string) {
	leaves := [2]map[string]any{objects[base].Last().Fields().Leaves, objects[head].Last().Fields().Leaves}
	for _, field := range keysOf(leaves) {
		before, after := leaves[base][field], leaves[head][field]
		if state.Equal(before, after) {
			continue
		}
		if before == nil || after == nil || p.sides[base].plain(before) != p.sides[head].plain(after) && !p.isIssued(objects, field, before, after) {
			all = append(all, field)
		}
	}
	return all
}

// isIssued reports whether two values are numbers that the API server has issued for the same thing.
func (p *pair) isIssued(objects [2]*state.Object, field string, before, after any) bool {
	old, now := p.sides[base], p.sides[head]
	switch name := strings.ToLower(field); {
	case strings.HasSuffix(name, "resourceversion"):
		return true
	case strings.HasSuffix(name, "generation"):
		return isGenerationOf(objects[base], before) && isGenerationOf(objects[head], after)
	case strings.HasSuffix(name, "nodeport"):
		return !old.requested.Has(fmt.Sprint(before)) && !now.requested.Has(fmt.Sprint(after))
	}
	a, _ := before.(string)
	b, _ := after.(string)
	isSameWrite := func(x, y string) bool { return x == y || old.versions[x] != "" && old.versions[x] == now.versions[y] }
	return a != "" && slices.Equal(digits.Split(a, -1), digits.Split(b, -1)) && slices.EqualFunc(digits.FindAllString(a, -1), digits.FindAllString(b, -1), isSameWrite)
}

func isGenerationOf(o *state.Object, value any) bool {
	return state.Equal(value, jsonobj.Field(o.Content(), "metadata", "generation"))
}

// aspectOf says who answers for a field that differs. It returns "" if the field is the cluster's or the installation's.
func (p *pair) aspectOf(m *match, field string) Aspect {
	var aspect Aspect
	var isClusters bool
	for _, o := range m.objects {
		switch by, isLater := o.Writer(field); {
		case by == state.ByOperator && isLater:
			return Objects
		case by == state.ByOperator:
			aspect = Objects
		case by == state.ByCluster && isLater: // the other side may still have the zero value of its creation
			isClusters = true
		case by == state.ByUser && p.isAligned && o.Created() != state.BeforeStart && (o.Custom || !isLater) && !state.IsStatus(field):
			aspect = Admission
		}
	}
	if isClusters {
		return ""
	}
	return aspect
}

// lags reports whether a side is still working, and has a value that the other side has had before.
func (p *pair) lags(m *match, side int, field string) bool {
	if m.when[side].isIdle {
		return false
	}
	own := p.sides[side].plain(m.objects[side].Last().Fields().Leaves[field])
	return slices.ContainsFunc(m.objects[1-side].Revisions, func(r *state.ObjectVersion) bool { return p.sides[1-side].plain(r.Fields().Leaves[field]) == own })
}

// compareOrder finds the lists that have the same named items in another order, such as init containers. The order of conditions
// has no meaning.
func (p *pair) compareOrder(m *match, path string, before, after any) {
	switch now := after.(type) {
	case map[string]any:
		old, _ := before.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(now)) {
			p.compareOrder(m, path+"."+key, old[key], now[key])
		}
	case []any:
		old, _ := before.([]any)
		a, b := state.ItemNames(path, old), state.ItemNames(path, now)
		if !slices.Equal(a, b) && sets.New(a...).Equal(sets.New(b...)) && state.Conditions(now) == nil && !p.isWaived(m.role.Kind, path) {
			p.addField(m, Objects, oracle.Difference{
				Object: m.objects[head].Ref, Field: path, Change: oracle.Changed,
				Expected: "in the order " + strings.Join(a, ", "), Found: "in the order " + strings.Join(b, ", "),
			}, nil)
		}
		for j, name := range b {
			if i := slices.Index(a, name); i >= 0 {
				p.compareOrder(m, path+"["+name+"]", old[i], now[j])
			}
		}
	}
}
