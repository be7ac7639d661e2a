package objectlog

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

// maxUnlistedBytes bounds the JSON of the writes for which a page has no step. A suite's CRDs alone can take more.
const maxUnlistedBytes = 2 << 20

// AddTo returns a run's evidence, which may be nil, with the objects for a page that has all steps.
func (l *ObjectLog) AddTo(e *overview.PageEvidence) *overview.PageEvidence {
	return e.WithObjects(pageObjects(l.Writes, maxUnlistedBytes))
}

// AddPartTo is like AddTo, for a page that has only the steps with some indices, which ascend. The objects at those
// steps stay right, because the page gets the last write of each object in each gap. leftOutNotes counts the operations
// of work queues that the page lacks.
func (l *ObjectLog) AddPartTo(e *overview.PageEvidence, kept []int, leftOutNotes int) *overview.PageEvidence {
	writes := slices.Clone(l.Writes)
	for i := range writes {
		w := &writes[i]
		position, isKept := slices.BinarySearch(kept, w.Position)
		w.Position = position
		w.IsListed = w.IsListed && isKept
	}
	objects := pageObjects(writes, maxUnlistedBytes)
	objects.LeftOutSteps = len(l.Steps) - len(kept)
	objects.LeftOutNotes = leftOutNotes
	return e.WithObjects(objects)
}

func pageObjects(writes []WrittenRevision, limit int) *overview.PageObjects {
	out := &overview.PageObjects{Clusters: map[int]int{}}
	isInTimeline := map[object]bool{}
	for _, w := range withoutSuperseded(writes, func(w *WrittenRevision) bool { return !w.IsListed }) {
		if !w.IsListed {
			out.Unlisted = append(out.Unlisted, w.forPage())
			continue
		}
		isInTimeline[w.object()] = true
		if w.Cluster > 0 {
			out.Clusters[w.Position] = w.Cluster
		}
	}
	leftOut := beyondLimit(out.Unlisted, isInTimeline, limit)
	out.Unlisted = slices.DeleteFunc(out.Unlisted, func(w overview.PageWrite) bool { return leftOut[object{w.Object, w.Cluster}] })
	out.LeftOutObjects = len(leftOut)
	return out
}

// beyondLimit returns the objects whose writes do not fit. Those of the timeline have priority, and then the small ones.
func beyondLimit(writes []overview.PageWrite, isInTimeline map[object]bool, limit int) map[object]bool {
	var objects []object
	bytes := map[object]int{}
	for _, w := range writes {
		o := object{w.Object, w.Cluster}
		if _, isKnown := bytes[o]; !isKnown {
			objects = append(objects, o)
		}
		bytes[o] += len(w.Before) + len(w.After)
	}
	rank := func(o object) int {
		if isInTimeline[o] {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(objects, func(a, b object) int { return cmp.Or(rank(a)-rank(b), bytes[a]-bytes[b]) })
	leftOut := map[object]bool{}
	for _, o := range objects {
		if bytes[o] > limit {
			leftOut[o] = true
		} else {
			limit -= bytes[o]
		}
	}
	return leftOut
}

func (w *WrittenRevision) forPage() overview.PageWrite {
	out := overview.PageWrite{Type: w.Type, Object: w.Ref, Cluster: w.Cluster, At: w.At, Position: w.Position, Actor: w.Actor, Callers: w.Callers}
	var secrets secretdata.Hider
	if w.Before != nil && !w.isEarlier() {
		out.Before = encode(secrets.Content(w.Ref, w.Before))
	}
	if !w.deletes() {
		out.After = encode(secrets.Content(w.Ref, w.After))
	}
	return out
}

func encode(content map[string]any) json.RawMessage {
	text, _ := json.Marshal(content) // it came from JSON
	return text
}
