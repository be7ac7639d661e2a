package racefile

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// trace returns some rows and all notes as a trace, whose step i is rows[i].
func (v *View) trace(rows []*Row) *engine.Trace {
	t := &engine.Trace{Hash: v.Run.Hash, End: v.Run.Elapsed}
	for _, r := range rows {
		t.Steps = append(t.Steps, r.Step)
	}
	for _, n := range v.notes {
		n.After, _ = slices.BinarySearchFunc(rows, n, compareWithNote)
		t.Notes = append(t.Notes, n.Note)
	}
	return t
}

func compareWithNote(r *Row, n note) int {
	return cmp.Or(cmp.Compare(r.At, n.At), cmp.Compare(r.order, n.order))
}

// Print writes the timeline.
func (v *View) Print(w io.Writer, o timeline.Options) error {
	t, remarks := v.trace(v.Rows), map[int][]string{}
	for i, r := range v.Rows {
		if o.Points {
			t.Steps[i].Point = r.Name()
		} else if queue := r.queue(); queue != "" {
			t.Steps[i].Point.Process += " " + queue
		}
		if text := r.Fault(); text != "" {
			remarks[i] = append(remarks[i], "! fault: "+text)
		}
		if r.Point.Process == wire.ProbeProcess {
			remarks[i] = append(remarks[i], "! probe")
		}
		if r.Side != 0 {
			remarks[i] = append(remarks[i], fmt.Sprintf("! %s: (%d of %d) %s", v.labelOfSides(), r.Side, len(v.race.Sides), v.race.Sides[r.Side-1]))
		}
		if text := r.remark(); text != "" {
			remarks[i] = append(remarks[i], text)
		}
		if r.isFailure() {
			remarks[i] = append(remarks[i], strings.Split(v.messageOf(r.Test.Failure), "\n")...)
		}
	}
	t.Notes = withoutRepeats(t.Notes)
	return timeline.PrintWithRemarks(w, t, o, remarks)
}

func (v *View) labelOfSides() string {
	if v.race.Schedule.Probe != nil {
		return "cause"
	}
	return "race"
}

// withoutRepeats keeps one of the equal notes between two steps, which folded reconciles leave behind.
func withoutRepeats(notes []engine.Note) []engine.Note {
	type key struct {
		after           int
		source, op, key string
	}
	seen := map[key]bool{}
	return slices.DeleteFunc(notes, func(n engine.Note) bool {
		k := key{n.After, n.Source, n.Op, n.Key}
		isRepeat := seen[k]
		seen[k] = true
		return isRepeat
	})
}

// queue names the controller that makes the row's request or read, or returns "".
func (r *Row) queue() string {
	if r.Operation == nil || r.Operation.ByTest() {
		return ""
	}
	return r.Operation.Queue
}

func (r *Row) remark() string {
	switch {
	case r.repeats > 0:
		return fmt.Sprintf("%d repetitions with the same result are left out", r.repeats)
	case r.Point.Verb == verbBegin:
		return r.Test.Name
	case r.place != nil && r.Side == 0:
		return "at " + lineOf(r.place).String()
	case r.isFailure() && r.Side == 0 && r.Test.Failure.Place.File != "":
		return "at " + r.Test.Failure.Place.String()
	}
	return ""
}
