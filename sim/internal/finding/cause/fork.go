package cause

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A fork is the write after which a field never again has the same value in a failing and a passing run. A value that
// one run merely skips, or reaches later, makes no fork.
type fork struct {
	fieldWrite
	// isMade reports that the failing run makes the write. Otherwise only the passing run does.
	isMade bool
	// isAlone reports that the other run has no such write of the field.
	isAlone bool
}

// A fieldWrite gives a field a value, or removes the field if value is empty.
type fieldWrite struct {
	path, value, process string
	object               engine.Ref
	at                   time.Duration
	step                 int
}

// A fieldName identifies a field in every run of a scenario.
type fieldName struct{ object, path string }

// forksOf returns the forks of two runs, the earliest first.
func forksOf(passing, failing []engine.Step) (all []fork) {
	theirs, ours := fieldWrites(passing), fieldWrites(failing)
	for field := range theirs {
		all = append(all, forksOfField(theirs[field], ours[field])...)
	}
	for field := range ours {
		if theirs[field] == nil {
			all = append(all, forksOfField(nil, ours[field])...)
		}
	}
	slices.SortFunc(all, func(a, b fork) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.process, b.process), cmp.Compare(a.object.String(), b.object.String()), cmp.Compare(a.step, b.step))
	})
	return all
}

// forksOfField returns the write of each run that follows the last value which both runs reach. A field that each run
// sets only once has no fork, because its value may be random, like an address.
func forksOfField(passing, failing []fieldWrite) (all []fork) {
	endsAlike := len(passing) > 0 && len(failing) > 0 && passing[len(passing)-1].value == failing[len(failing)-1].value
	isSetOnce := len(passing) == 1 && len(failing) == 1
	if endsAlike || isSetOnce || isTransient(passing, failing) || isTransient(failing, passing) {
		return nil
	}
	omitted, made := 0, 0
	for i, w := range passing {
		if same := slices.IndexFunc(failing[made:], func(other fieldWrite) bool { return other.value == w.value }); same >= 0 {
			omitted, made = i+1, made+same+1
		}
	}
	if omitted < len(passing) {
		all = append(all, fork{fieldWrite: passing[omitted], isAlone: made == len(failing)})
	}
	if made < len(failing) {
		all = append(all, fork{fieldWrite: failing[made], isMade: true, isAlone: omitted == len(passing)})
	}
	return all
}

// isTransient reports whether one run adds a field and removes it again, and the other run never has the field.
func isTransient(one, other []fieldWrite) bool {
	return len(other) == 0 && len(one) > 1 && one[len(one)-1].value == ""
}

// fieldWrites returns the history of each field that a run changes, except for heartbeats.
func fieldWrites(steps []engine.Step) map[fieldName][]fieldWrite {
	all, names := map[fieldName][]fieldWrite{}, objectNames{names: map[engine.Ref]string{}, counts: map[string]int{}}
	for i := range steps {
		s := &steps[i]
		for _, c := range s.Changes {
			if IsHeartbeat(c) {
				continue
			}
			object, before, after := names.of(c), state.FieldsByIndex(c.Before), state.FieldsByIndex(c.After)
			add := func(path, value string) {
				field := fieldName{object, path}
				all[field] = append(all[field], fieldWrite{path, state.WithoutSuffixesAndTimes(value), s.Point.Process, c.Ref, s.At, i})
			}
			for path, value := range after {
				if value != before[path] {
					add(path, value)
				}
			}
			for path, value := range before {
				if _, stays := after[path]; !stays && value != "" {
					add(path, "")
				}
			}
		}
	}
	return all
}

// changesIndexedField reports whether a change gives the field at a path of a fieldWrite another value.
func changesIndexedField(c engine.Change, path string) bool {
	return state.FieldsByIndex(c.Before)[path] != state.FieldsByIndex(c.After)[path]
}

// objectNames numbers the objects that have generated names, because such names differ between runs.
type objectNames struct {
	names  map[engine.Ref]string
	counts map[string]int
}

func (n objectNames) of(c engine.Change) string {
	if c.Before == nil && c.After != nil {
		if prefix := jsonobj.String(c.After.Content(), "metadata", "generateName"); prefix != "" {
			series := engine.Ref{Kind: c.Ref.Kind, Namespace: c.Ref.Namespace, Name: prefix}.String()
			n.counts[series]++
			n.names[c.Ref] = fmt.Sprint(series, " ", n.counts[series])
		}
	}
	return cmp.Or(n.names[c.Ref], c.Ref.String())
}
