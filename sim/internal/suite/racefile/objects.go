package racefile

import (
	"cmp"
	"io"
	"slices"
	"sort"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// PrintObjects writes objects as they are at a step of the timeline, or at the end of the test.
func (v *View) PrintObjects(w io.Writer, q objectlog.ObjectQuery) error {
	log := v.objectLog()
	kinds, err := kindsOf(log)
	if err != nil {
		return err
	}
	return log.Print(w, q, kinds)
}

// objectLog places the writes of the clusters that the rows use among those rows.
func (v *View) objectLog() *objectlog.ObjectLog {
	log := &objectlog.ObjectLog{
		From: v.Rows[0].At,
		To:   max(v.Rows[len(v.Rows)-1].At, endOf(v.Test, v.Run)),
		Gap:  "an object that the API server creates for itself is known only once it is written",
	}
	rowOf := map[writeID]int{}
	for i, r := range v.Rows {
		log.Steps = append(log.Steps, objectlog.LoggedStep{Point: r.Name(), At: r.At})
		for _, c := range r.Changes {
			rowOf[idOf(c)] = i
		}
		if r.Test == v.Test && r.Point.Verb == verbEnd {
			log.LastStep = i + 1
		}
	}
	clusters := v.clusters()
	if len(clusters) == 0 {
		log.Gap = "the test sends no request to a cluster"
	}
	for i, trace := range clusters {
		for _, w := range v.placeWrites(trace, rowOf) {
			if len(clusters) > 1 {
				w.Cluster = i + 1
			}
			if w.At <= log.To {
				log.Writes = append(log.Writes, w)
			}
		}
	}
	slices.SortStableFunc(log.Writes, func(a, b objectlog.WrittenRevision) int { return cmp.Compare(a.Position, b.Position) })
	log.Writes = objectlog.Normalized(log.Writes)
	return log
}

// clusters returns the traces of the clusters that the rows use, in the order of their first use.
func (v *View) clusters() (all []*engine.Trace) {
	for _, r := range v.Rows {
		if r.Operation != nil && r.Operation.Cluster != nil && !slices.Contains(all, r.Operation.Cluster) {
			all = append(all, r.Operation.Cluster)
		}
	}
	return all
}

// placeWrites returns the writes of one cluster. A write without a row follows the rows of earlier times, and the row of the
// write before it.
func (v *View) placeWrites(t *engine.Trace, rowOf map[writeID]int) (all []objectlog.WrittenRevision) {
	for _, c := range t.Given {
		all = append(all, objectlog.WrittenRevision{Change: c})
	}
	passed := 0
	for i := range t.Steps {
		step := &t.Steps[i]
		for _, w := range objectlog.WritesOf(step) {
			if queue, _, _ := strings.Cut(step.Worker, " "); queue != "" && w.Actor == wire.ActorController {
				w.Actor += " " + queue
			}
			w.Position, w.IsListed = rowOf[idOf(w.Change)]
			if w.IsListed {
				passed = w.Position + 1
			} else {
				earlier := sort.Search(len(v.Rows), func(i int) bool { return v.Rows[i].At >= step.At })
				w.Position = max(passed, earlier)
			}
			all = append(all, w)
		}
	}
	return all
}

// A writeID finds the row of a write. It has the UID, because two clusters use the same names and versions.
type writeID struct {
	object    engine.Ref
	uid       string
	version   uint64
	isDeleted bool
}

func idOf(c engine.Change) writeID {
	revision := c.After
	if revision == nil {
		revision = c.Before
	}
	return writeID{c.Ref, jsonobj.String(revision.Content(), "metadata", "uid"), revision.Version(), c.Type == engine.Deleted}
}
