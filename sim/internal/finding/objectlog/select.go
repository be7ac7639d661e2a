package objectlog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// A life holds the writes of one object in the whole run.
type life []*WrittenRevision

// lives returns the life of each object, ordered by name.
func (l *ObjectLog) lives() (all []life) {
	byObject := map[object]life{}
	for i := range l.Writes {
		w := &l.Writes[i]
		byObject[w.object()] = append(byObject[w.object()], w)
	}
	for _, o := range slices.SortedFunc(maps.Keys(byObject), func(a, b object) int { return strings.Compare(a.String(), b.String()) }) {
		all = append(all, byObject[o])
	}
	return all
}

func (o object) String() string {
	if o.cluster == 0 {
		return o.Ref.String()
	}
	return fmt.Sprintf("%s in cluster %d", o.Ref, o.cluster)
}

// until returns the writes up to an instant.
func (l life) until(i instant) life {
	return slices.DeleteFunc(slices.Clone(l), func(w *WrittenRevision) bool { return !i.follows(w) })
}

func (l life) exists() bool { return len(l) > 0 && !l[len(l)-1].deletes() }

// summary lists the creations and deletions.
func (l life) summary() string {
	var events []string
	for _, w := range l {
		if w.deletes() {
			events = append(events, "deleted at "+check.FormatTime(w.At))
		} else if w.Type == engine.Added {
			events = append(events, "created at "+check.FormatTime(w.At))
		}
	}
	return l[0].object().String() + " is " + firstFew(events, ", ")
}

// find returns the writes up to an instant of each object that a selector names and that exists then. Finding none is an error.
func (l *ObjectLog) find(selector string, catalog []expr.Kind, at instant) ([]life, error) {
	kind, name, _ := strings.Cut(strings.TrimSpace(selector), " ")
	name = cmp.Or(strings.TrimSpace(name), "*")
	if kind == "" || strings.Contains(kind, "/") {
		return nil, fmt.Errorf("expected a kind and an optional name, such as %q", "Deployment default/shop")
	}
	called := expr.Called(kind, catalog)
	if len(called) == 0 { // expressions have names of their own
		called = slices.DeleteFunc(slices.Clone(catalog), func(k expr.Kind) bool { return !strings.EqualFold(kind, k.Func) && !strings.EqualFold(kind, k.Alias) })
	}
	var found []life
	var kinds, others, absent []string
	for _, whole := range l.lives() {
		ref := whole[0].Ref
		past := whole.until(at)
		switch {
		case !wildcard.Match(strings.ToLower(kind), strings.ToLower(ref.Kind)) && !slices.ContainsFunc(called, func(k expr.Kind) bool { return k.Name == ref.Kind }):
			kinds = append(kinds, ref.Kind)
		case !wildcard.Match(name, ref.Key()) && !wildcard.Match(name, ref.Name):
			others = append(others, ref.Key())
		case !past.exists():
			absent = append(absent, whole.summary())
		default:
			found = append(found, past)
		}
	}
	switch {
	case len(found) > 0:
		return found, nil
	case len(absent) > 0:
		return nil, fmt.Errorf("no such object at %s: %s; choose another instant with --at", at, firstFew(absent, "; "))
	case nearest.Word(name, others) != "":
		return nil, nearest.Unknown("the run never has", name, others)
	case len(others) > 0:
		return nil, l.withGap(fmt.Errorf("the run never has %q: expected one of %s", name, firstFew(others, ", ")))
	case len(called) > 0:
		return nil, l.withGap(fmt.Errorf("the run never has an object of the kind %s", called[0].Name))
	case len(kinds) == 0:
		return nil, l.withGap(fmt.Errorf("the run has no objects, so none is of the kind %s", kind))
	}
	return nil, nearest.Unknown("unknown kind", kind, slices.Compact(kinds))
}

func (l *ObjectLog) withGap(err error) error {
	if l.Gap == "" {
		return err
	}
	return fmt.Errorf("%w (%s)", err, l.Gap)
}

func firstFew(items []string, separator string) string {
	const most = 8
	return abridge.Join(items, separator, most)
}
