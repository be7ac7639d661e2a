package supply

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxEmptiedLists is how many lists of one object are emptied. Each gets its own departure, because an operator that
// declines one empty list does not get to the next.
const maxEmptiedLists = 3

// Departures returns the states of an input of someone else that Changes does not lead to: other lengths of its lists,
// and new values in all keys of a Secret or ConfigMap.
func (s *Vicinity) Departures(in action.Input) []action.Departure {
	if object := objectOf(in.Manifest); object.HoldsData() {
		return renewal(in)
	}
	return s.Resized(in, s.fieldsOf(withoutStatus(in.Manifest)))
}

// Resized returns the departures in which a list that the code indexes is empty, and the one in which the lists that the
// code reads have two items. fields are those of the input.
func (s *Vicinity) Resized(in action.Input, fields []delta.FieldChanges) (all []action.Departure) {
	var grown []delta.FieldChange
	for i := range fields {
		f := &fields[i]
		if _, isList := f.Values[0].Value.([]any); !isList {
			continue
		}
		value, _ := f.Path.Get(in.Manifest)
		_, hasParent := f.Path.Parent().Get(in.Manifest)
		items, _ := value.([]any)
		name := strings.ToLower(f.Path[len(f.Path)-1].Key)
		isRead := s.fieldUses().Selected[name] && (f.Present || hasParent && state.IsCustom(in.Manifest))
		if isRead && f.Grow != nil && len(items) < 2 && f.Source != delta.Guessed {
			grown = append(grown, *f.Grow)
		}
		hasItems := len(items) > 0 || hasParent && f.Default != nil
		if empty := emptied(in, f); hasItems && empty != nil && s.fieldUses().Indexed[name] && len(all) < maxEmptiedLists {
			all = append(all, action.Departure{Input: in, State: action.EmptyList, Changes: empty})
		}
	}
	if len(grown) > 0 {
		all = append(all, action.Departure{Input: in, State: action.SecondItem, Changes: action.PackChanges(grown, maxChangedFields)[0]})
	}
	return all
}

// emptied returns the changes that leave a list without items, or nil if the list must have some.
func emptied(in action.Input, f *delta.FieldChanges) []delta.FieldChange {
	removal := delta.FieldChange{Path: f.Path, Remove: true}
	switch {
	case f.Zero != nil:
		return []delta.FieldChange{*f.Zero}
	case in.Kind() == "Service" && !state.IsCustom(in.Manifest) && slices.Equal(f.Path, delta.PathOf("spec", "ports")):
		removal.With = []delta.FieldChange{{Path: delta.PathOf("spec", "clusterIP"), Value: "None"}} // a headless Service needs no port
	case f.Required || f.Default != nil:
		return nil
	}
	return []delta.FieldChange{removal}
}
