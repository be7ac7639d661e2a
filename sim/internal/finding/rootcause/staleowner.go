package rootcause

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/util/ownerref"
)

// A watcher is a process, and a kind that it watches.
type watcher struct{ process, kind string }

// servesDeletedOwner reports whether a run ends while a process keeps creating the dependents of a deleted owner,
// because the event of that deletion has not reached the process yet.
//
// A correct controller does that too: its cache has the owner, and lacks the dependents that the garbage collector has
// just deleted. The event ends the loop. In a real cluster, client-side rate limits keep the loop slow. The simulated
// controllers have none, so a delay of a few seconds exceeds the limits of a run.
func servesDeletedOwner(t *engine.Trace) bool {
	// unseen holds, for each watcher, the UIDs of the deleted objects that its cache still has.
	unseen := map[watcher][]string{}
	created := map[watcher]int{}
	for i := range t.Steps {
		s := &t.Steps[i]
		w := watcher{s.Point.Process, s.Point.Kind}
		switch {
		case s.Point.Verb == "watch": // the list that precedes a watch may lack the object, without any event
			unseen[w] = nil
		case s.Point.Verb == engine.VerbDeliver && s.Point.Detail == engine.Deleted && len(unseen[w]) > 0:
			unseen[w] = slices.DeleteFunc(unseen[w], func(uid string) bool { return uid == uidOf(s.Revision) })
		}
		for _, c := range s.Changes {
			for other, uids := range unseen {
				switch {
				case c.After == nil && other.kind == c.Ref.Kind:
					unseen[other] = append(uids, uidOf(c.Before))
				case c.Before == nil && other.process == w.process && t.End-s.At < time.Second && isOwnedByAny(c.After, uids):
					created[other]++
				}
			}
		}
	}
	for w, n := range created {
		if n >= leastRecreations && len(unseen[w]) > 0 {
			return true
		}
	}
	return false
}

// leastRecreations is how many dependents within a second make a loop. It is more than a reconcile or two create.
const leastRecreations = 20

func uidOf(r engine.Revision) string {
	if r == nil {
		return ""
	}
	return jsonobj.String(r.Content(), "metadata", "uid")
}

func isOwnedByAny(r engine.Revision, uids []string) bool {
	return slices.ContainsFunc(ownerref.UIDs(r.Content()), func(uid string) bool { return slices.Contains(uids, uid) })
}
