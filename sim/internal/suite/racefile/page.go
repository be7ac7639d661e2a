package racefile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// PageRun returns the verdict, the steps and the objects for a report. Of a long test it keeps only a part, and says so.
func (v *View) PageRun() page.Run {
	return v.pageRun(keptRows(v.Rows, markedRows(v.Rows), maxPageBytes))
}

// pageRun keeps the rows with some indices, which ascend.
func (v *View) pageRun(kept []int) page.Run {
	recorded, leftOutNotes := v.record(kept)
	run := page.Run{Result: v.Result(), Record: recorded}
	for _, c := range run.Checks {
		at := float64(c.At) / 1e3 // a record counts microseconds
		run.Record.Checks = append(run.Record.Checks, record.Check{Name: c.Name, OK: c.OK, At: at, Message: c.Message, File: c.File, Line: c.Line})
	}
	if v.Test.Failure != nil {
		run.Evidence = &overview.PageEvidence{Operators: []string{wire.ActorController, wire.StallProcess}, FromSource: true, Failures: []overview.PageFailure{{Check: checkName}}}
	}
	run.Evidence = v.objectLog().AddPartTo(run.Evidence, kept, leftOutNotes)
	return run
}

func (v *View) record(kept []int) (_ *record.Record, leftOutNotes int) {
	var rows []*Row
	for _, i := range kept {
		rows = append(rows, v.Rows[i])
	}
	trace := v.trace(rows)
	trace.Notes = keptNotes(trace.Notes, kept)
	out := record.Of(record.Source{Trace: trace})
	out.Tester = wire.ActorTest
	for i, r := range rows {
		s := &out.Steps[i]
		s.Name, s.Fault, s.Remark = r.Name().String(), r.Fault(), r.remark()
		if n := gapBefore(kept, i+1); n > 0 {
			s.Remark = strings.TrimPrefix(fmt.Sprintf("%s; the page leaves out the next %d steps", s.Remark, n), "; ")
		}
		s.Local = r.isLocal()
		if s.Local {
			s.Failed = r.isFailure()
		}
		if r.Side != 0 {
			s.Race = fmt.Sprintf("operation %d of %d", r.Side, len(v.race.Sides))
		}
		if lane := (record.Lane{Process: s.Process, Sort: record.LaneRequests, Name: r.queue()}); lane.Name != "" {
			if !slices.Contains(out.Lanes, lane) {
				out.Lanes = append(out.Lanes, lane)
			}
			s.Lane = slices.Index(out.Lanes, lane)
		}
	}
	return out, len(v.notes) - len(trace.Notes)
}
