package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/objectlog"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// Reports describes the report files of a command, which decide how much a run has to record.
type Reports struct {
	Files files.Set
	// Value is the expression of matrix --value, or nil.
	Value *expr.Program
	// Search is what the HTML page of a search opens on. It is nil for other commands.
	Search *overview.PageSearch
}

// Options adds what the reports need to the options of a run.
func (o *Reports) Options(run simulator.Options) simulator.Options {
	run.Exchanges = o.Files.NeedsRecords()
	run.Value = o.Value
	return run
}

// Run converts a result for the reports. schedule lists the faults that were injected in addition
// to the scenario's own.
func (o *Reports) Run(r *run.Result, schedule ...engine.Fault) page.Run {
	out := page.Run{Result: toReport(r)}
	for _, f := range schedule {
		out.Schedule = append(out.Schedule, cause.DescribeFault(f))
	}
	if o.Files.NeedsRecords() && len(r.Trace.Steps) > 0 {
		out.Record, out.Evidence = recordOf(r, schedule), evidenceOf(r, len(schedule) > 0)
		out.Evidence = objectlog.OfTrace(r.Trace).AddTo(out.Evidence)
	}
	return out
}

// Replayed is like Run, and adds which similar schedules were tried.
func (o *Reports) Replayed(r similar.ScenarioReplay) page.Run {
	out := o.Run(r.Run)
	for _, remark := range r.Remarks() {
		out.Remark = strings.TrimSpace(out.Remark + "\n" + out.Scenario + ": " + remark)
	}
	return out
}

func recordOf(r *run.Result, schedule []engine.Fault) *record.Record {
	s := record.Source{Trace: r.Trace, Checks: r.Checks, Limiters: check.Limiters(r.Scenario.Expect), Schedule: schedule}
	for _, f := range r.ExactSchedule() {
		s.Schedule = append(s.Schedule, f.Fault)
	}
	for _, c := range r.Scenario.Informers {
		s.Slowed = append(s.Slowed, record.Informer{Process: c.Process, Kind: c.Kind, Object: c.Object})
	}
	for i := range r.Scenario.Expect {
		c := &r.Scenario.Expect[i]
		if _, ok := c.Demand.(*check.Eventually); ok && failed(r, c.Name) {
			s.Unconverged = true
		}
		if program := conditionOf(r.Scenario, c); program != nil && c.MadeFor(r.Variant) {
			s.Conditions = append(s.Conditions, record.Condition{Check: c.Name, Program: program})
		}
	}
	return record.Of(s)
}

type conditionKey struct {
	env    *expr.Env
	source string
}

// conditionPrograms caches conditionOf, because every variant of a scenario records the same conditions.
var conditionPrograms memo.Memo[conditionKey, *expr.Program]

// conditionOf returns the expression of a check, or nil if it has none.
func conditionOf(sc *run.LoadedScenario, c *check.Check) *expr.Program {
	env, source := sc.Simulator().Catalog().Env, c.Demand.Traits().Condition.Source
	if source == "" {
		return nil
	}
	// The expression compiled when the scenario was loaded, so this cannot fail.
	program, _ := conditionPrograms.Get(conditionKey{env, source}, func() (*expr.Program, error) { return env.Compile(source) })
	return program
}

func failed(r *run.Result, name string) bool {
	return slices.ContainsFunc(r.Checks, func(c check.Result) bool { return c.Name == name && !c.OK })
}

// toReport converts a result to the type of package report.
func toReport(r *run.Result) report.Result {
	out := report.Result{
		Scenario: r.Scenario.Metadata.Name, Path: r.Scenario.Pos.File,
		Controller: cmp.Or(r.Scenario.Tree(), r.Scenario.Type()), Variant: r.Variant,
		Description: r.Scenario.Description, About: describeVariant(r.Scenario.Type(), r.Variant),
		Featured: slices.Contains(r.Scenario.Metadata.Labels, "featured"),
		Verdict:  passOrFail(r.Red() || r.Status != run.Judged), Expected: passOrFail(len(r.Scenario.Expected(r.Variant)) > 0),
		Unexpected: r.Surprise(), Value: r.Value, Remark: strings.Join(slices.Concat(r.Remarks, failingRemark(r)), "\n"),
		Hash: r.Trace.Hash, VirtualSeconds: r.Trace.End.Seconds(), Steps: len(r.Trace.Steps),
		Status: string(r.Status), Detail: r.Detail,
		Replay: fmt.Sprintf("vmreplay show %s --variant %s --seed %d", shellword.Quote(r.Scenario.Pos.File), r.Variant, r.Seed),
	}
	for _, c := range r.Checks {
		out.Checks = append(out.Checks, report.Check{
			Name: c.Name, OK: c.OK, Message: c.Message, At: c.At, Vacuous: c.Vacuous,
			File: c.Pos.File, Line: c.Pos.Line, Column: c.Pos.Column,
		})
	}
	return out
}

func passOrFail(red bool) string {
	if red {
		return report.Fail
	}
	return report.Pass
}

// describeVariant returns the description of a built-in controller's variant.
func describeVariant(controller, variant string) string {
	for _, s := range packs.Simulator().Subjects() {
		if s.Type == controller {
			return s.About[variant]
		}
	}
	return ""
}
