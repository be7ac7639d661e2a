package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/files"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/report/record"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// outputs are the reports that a command writes beside what it prints. A command
// has them by flags, prepare before anything is run, and write at its end.
type outputs struct {
	texts []string
	set   files.Set
	value *expr.Program // what matrix --value asks for
}

func (o *outputs) flags(c *cobra.Command) {
	c.Flags().StringArrayVar(&o.texts, "report", nil,
		"write reports: html=FILE, junit=FILE, trace=FILE (for ui.perfetto.dev), markdown=FILE, json=FILE, github; several with commas")
	completeReports(c)
}

// prepare finds mistakes before anything is run.
func (o *outputs) prepare() error {
	var err error
	if o.set, err = files.Parse(o.texts); err == nil {
		err = o.set.Check()
	}
	if err != nil {
		return fmt.Errorf("--report: %w", err)
	}
	return nil
}

// options adds to the options of a run what the reports need.
func (o *outputs) options(run sim.Options) sim.Options {
	run.Exchanges = o.set.NeedsRecords()
	run.Value = o.value
	return run
}

// write writes the files; told names them.
func (a *app) write(o *outputs, runs []page.Run) (told func(), err error) {
	written, err := o.set.Write(a.err, runs, page.Options{Versions: versions()})
	told = func() {
		for _, path := range written {
			if !a.quiet {
				fmt.Fprintf(a.err, "wrote %s\n", onOneLine(path))
			}
		}
	}
	if err != nil {
		return told, fmt.Errorf("--report: %w", err)
	}
	return told, nil
}

// toRun is a result with all that its reports show. Schedule are the
// faults of the run beyond those of its scenario.
func (o *outputs) toRun(r *sim.Result, schedule ...engine.Fault) page.Run {
	out := page.Run{Result: toReport(r)}
	for _, f := range schedule {
		out.Schedule = append(out.Schedule, f.Point+" "+fault.Text(f))
	}
	if o.set.NeedsRecords() && len(r.Trace.Steps) > 0 {
		out.Record = recordOf(r, schedule)
	}
	return out
}

func recordOf(r *sim.Result, schedule []engine.Fault) *record.Record {
	s := record.Source{Trace: r.Trace, Checks: r.Checks, Limiters: check.Limiters(r.Story.Expect), Schedule: schedule}
	for _, f := range r.Story.Schedule {
		s.Schedule = append(s.Schedule, f.Fault)
	}
	for _, c := range r.Story.Informers {
		s.Slowed = append(s.Slowed, record.Informer{Process: c.Process, Kind: c.Kind, Object: c.Object})
	}
	for i := range r.Story.Expect {
		c := &r.Story.Expect[i]
		if _, ok := c.Demand.(*check.Eventually); ok && failed(r, c.Name) {
			s.Unconverged = true
		}
		source := c.Demand.Traits().Condition.Source
		if source == "" || !c.MadeFor(r.Variant) {
			continue
		}
		// It was compiled before, when the story was.
		if program, err := r.Story.Simulator().Catalog().Env.Compile(source); err == nil {
			s.Conditions = append(s.Conditions, record.Condition{Check: c.Name, Program: program})
		}
	}
	return record.Of(s)
}

func failed(r *sim.Result, name string) bool {
	return slices.ContainsFunc(r.Checks, func(c check.Result) bool { return c.Name == name && !c.OK })
}

// toReport is a result as the reports know it.
func toReport(r *sim.Result) report.Result {
	out := report.Result{
		Scenario: r.Story.Metadata.Name, Path: r.Story.Pos.File,
		Controller: cmp.Or(r.Story.Tree(), r.Story.Type()), Variant: r.Variant,
		Description: r.Story.Description, About: about(r.Story.Type(), r.Variant),
		Verdict: verdict(r.Red() || r.Status != sim.Judged), Expected: verdict(len(r.Story.Expected(r.Variant)) > 0),
		Unexpected: r.Surprise(), Value: r.Value, Remark: strings.Join(r.Remarks, "\n"),
		Hash: r.Trace.Hash, VirtualSeconds: r.Trace.End.Seconds(), Steps: len(r.Trace.Steps),
		Status: string(r.Status), Detail: r.Detail,
		Replay: fmt.Sprintf("vmreplay show %s --variant %s --seed %d", report.Quote(r.Story.Pos.File), r.Variant, r.Seed),
	}
	for _, c := range r.Checks {
		out.Checks = append(out.Checks, report.Check{
			Name: c.Name, OK: c.OK, Message: c.Message, At: c.At,
			File: c.Pos.File, Line: c.Pos.Line, Column: c.Pos.Column,
		})
	}
	return out
}

func verdict(red bool) string {
	if red {
		return report.Fail
	}
	return report.Pass
}

// shellLine is arguments as they stand behind others in a command line.
func shellLine(args []string) string {
	var b strings.Builder
	for _, arg := range args {
		b.WriteString(" " + report.Quote(arg))
	}
	return b.String()
}

// findingRuns are the runs that the reports of a search show: the written order,
// and of each finding its shortest schedule, played once more.
func (a *app) findingRuns(s start, h *hunt, found *search.Report) []page.Run {
	o := h.reports.options(sim.Options{Seed: h.seed, Bound: h.bound})
	flags := ""
	if s.tree != nil {
		var err error
		if o.Runner, err = s.tree.Runner(h.variant); err != nil {
			panic("the set of patches that was searched is built: " + err.Error())
		}
		flags = s.tree.Flags
	}
	// What the story has written down is about its own times; in a search the
	// written order is what it is.
	written := h.reports.toRun(sim.Run(a.t, s.story, h.variant, o))
	written.Expected, written.Unexpected, written.Baseline = written.Verdict, "", found.Baseline()
	all := []page.Run{written}
	for i := range found.Findings {
		f := &found.Findings[i]
		o.Schedule = f.Schedule
		r := h.reports.toRun(sim.Run(a.t, s.story, h.variant, o), f.Schedule...)
		h.describe(&r.Result, found, f)
		if f.File != "" {
			r.Replay = "vmreplay run " + report.Quote(f.File) + " --variant " + h.variant + flags
		} else {
			r.Replay = "" // without the file there is no command that makes just this run
		}
		all = append(all, r)
	}
	return append(all, unjudged(written.Result, found)...)
}

// unjudged are the runs of a search that hung, or did not repeat. They fail it, so its reports
// must not be green; to play them again would show another run, or none.
func unjudged(written report.Result, found *search.Report) (all []page.Run) {
	for _, n := range found.NoVerdict {
		all = append(all, page.Run{Result: report.Result{
			Scenario: fmt.Sprintf("%s, schedule %d", written.Scenario, n.Number), Path: written.Path, Controller: written.Controller, Variant: written.Variant,
			Verdict: report.Fail, Expected: report.Pass, Status: n.Status, Detail: n.Detail, Schedule: n.Story(),
		}})
	}
	return all
}

// describe has the run of a finding say what the search does: what does not fail the search
// must not be red in a report.
func (h *hunt) describe(r *report.Result, found *search.Report, f *search.Finding) {
	r.Scenario += ", " + f.ID
	r.Detail, r.Cause, r.Why, r.Baseline = f.Title(), f.ID, f.Why, f.Baseline()
	r.Answers = found.Answers(f, r.Checks, h.baseline)
	r.CodeFile, r.CodeLine = found.Line(f)
	r.Verdict, r.Expected, r.Unexpected = report.Fail, report.Pass, f.Cause.String()
	if f.Known != nil {
		r.Expected, r.Unexpected = report.Fail, ""
	} else if h.baseline != "" {
		r.Unexpected = "new: " + r.Unexpected
	}
}

// newFirst puts the runs that fail a search before the others.
func newFirst(runs []page.Run) []page.Run {
	fresh := slices.DeleteFunc(slices.Clone(runs), page.Run.AsExpected)
	return append(fresh, slices.DeleteFunc(runs, func(r page.Run) bool { return !r.AsExpected() })...)
}
