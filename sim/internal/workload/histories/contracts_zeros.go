package histories

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
)

// An object is created with at most zerosPerCreation zero values, and a subject gets at most maxZeroCreations of each sort.
const zerosPerCreation, maxZeroCreations = 48, 2

// planZeros queues creations that set fields to false, 0 or "". An edit would not do: most operators write the whole
// object only once, when they add their finalizer. Fields with a default come first. Any other boolean may get one from
// a webhook.
func (k *contractor) planZeros() {
	s := k.subject
	var defaulted, others []edit
	for i := range s.Fields {
		f := &s.Fields[i]
		if f.Zero == nil || f.Path[0].Key != "spec" {
			continue
		}
		switch e := (edit{from: []delta.Change{*f.Zero}}); {
		case !slices.Contains([]any{false, int64(0), ""}, f.Zero.Value):
		case f.Default == true: // shrinking keeps the first, and a boolean shows the mistake best
			defaulted = slices.Insert(defaulted, 0, e)
		case reflect.TypeOf(f.Default) == reflect.TypeOf(f.Zero.Value) && f.Default != f.Zero.Value:
			defaulted = append(defaulted, e)
		case f.Zero.Value == false:
			others = append(others, e)
		}
	}
	priority := history.Contracts
	if s.surveyor.costly { // one short run covers all defaults, so it need not wait for the long first pass
		priority = history.Dependencies
	}
	k.queueZeros(priority, defaulted)
	k.queueZeros(history.Environment, others)
}

func (k *contractor) queueZeros(priority history.Priority, edits []edit) {
	groups := pack(edits, zerosPerCreation)
	for _, group := range groups[:min(len(groups), maxZeroCreations)] {
		k.subject.surveyor.queueCombined(priority, history.History{Initial: group.from, Oracle: oracle.InputStays})
	}
}
