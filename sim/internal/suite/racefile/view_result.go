package racefile

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

const (
	// checkName names the only check of a result, which is the test's own verdict.
	checkName = "assertion"
	// referenceVariant names the run without faults. The variant of the other run is the race's ID.
	referenceVariant = "without faults"
)

// Runs replays a race, and returns View.Runs.
func Runs(ctx context.Context, run suite.CaseRunner, s *suite.BuiltSuite, race *races.Race) ([]page.Run, error) {
	v, err := Replay(ctx, run, s, race)
	if err != nil {
		return nil, err
	}
	return v.Runs(ctx, run)
}

// Runs returns the run with its timeline. If the schedule has faults, a run of the same tests without them follows.
func (v *View) Runs(ctx context.Context, run suite.CaseRunner) ([]page.Run, error) {
	if len(v.race.Schedule.Faults()) == 0 {
		return []page.Run{v.PageRun()}, nil
	}
	plain := races.Race{ID: v.race.ID, Schedule: v.race.Schedule}
	plain.Failure.DataRace = v.race.Failure.DataRace
	plain.Advice = v.race.Advice
	plain.Schedule.Entries = nil
	for _, e := range v.race.Schedule.Entries {
		plain.Schedule.Entries = append(plain.Schedule.Entries, races.FaultedTest{Name: e.Name})
	}
	other, err := Replay(ctx, run, v.suite, &plain)
	if err != nil {
		return nil, err
	}
	kept, keptOfOther := keptOfBoth(v.Rows, other.Rows, maxPageBytes)
	reference := other.pageRun(keptOfOther)
	reference.Variant, reference.Cause, reference.Replay, reference.Remark = referenceVariant, "", "", ""
	return []page.Run{v.pageRun(kept), reference}, nil
}

// Result returns the verdict. Its Remark says how the run differs from the one that the search has found.
func (v *View) Result() report.Result {
	race := v.race
	r := report.Result{
		Scenario: v.Test.Name, Path: fromHere(v.suite.Dir), Controller: v.suite.Package(), Variant: race.ID, Verdict: report.Pass, Expected: report.Pass,
		Hash: v.Run.Hash, VirtualSeconds: v.Run.Elapsed.Seconds(), Steps: len(v.Rows),
		Replay: "vmreplay show " + race.ID, Schedule: race.Trigger, Remark: strings.Join(v.remarks(), "\n"),
	}
	switch f := v.Test.Failure; {
	case f != nil:
		r.Verdict, r.Cause, r.Unexpected = report.Fail, race.ID, "the test fails"
		r.Checks = []report.Check{{Name: checkName, Message: v.messageOf(f), At: v.Test.End}}
		if c := &r.Checks[0]; f.Place.File != "" {
			c.File, c.Line, c.Column = v.fileOf(f.Place), f.Place.Line, 1
		}
	case !v.Run.HasVerdict() || v.Test.State != wire.Passed:
		r.Verdict = report.Fail
		r.Status = report.Hung
		r.Detail = strings.TrimSpace(v.Run.Detail + "\n" + v.Run.Stacks)
	default:
		r.Checks = []report.Check{{Name: checkName, OK: true, Message: "the test passes", At: v.Test.End}}
	}
	if v.deviation != "" {
		r.Status, r.Detail = report.Nondeterministic, v.deviation
	}
	if v.FailsAsFound() {
		r.Unexpected = race.ClassText()
		if race.Schedule.Probe != nil {
			r.Unexpected = render.ProbeClass
		}
		for _, side := range race.Sides {
			r.Why = append(r.Why, side.String())
		}
		r.Why = append(r.Why, race.Waits...)
		r.Why = append(r.Why, race.Evidence...)
		if race.Cause.File != "" {
			r.CodeFile, r.CodeLine = v.fileOf(race.Cause), race.Cause.Line
		}
	}
	return r
}

func (v *View) remarks() (all []string) {
	if f := v.Test.Failure; f == nil && v.Test.State == wire.Passed {
		all = append(all, fmt.Sprintf("Finding %s no longer fails. One schedule proves little, so search again: vmreplay test %s --for 1m", v.race.ID, shellword.Quote(packageFromHere(v.suite.Dir))))
	} else if f != nil && !v.FailsAsFound() {
		all = append(all, fmt.Sprintf("The test now fails at %s, and the finding names %s: either lines have moved, or this is another failure.", f.Place, v.race.Failure.Place))
	}
	for _, point := range v.Unapplied() {
		all = append(all, fmt.Sprintf("No fault was injected at %q, because the run never gets there.", point))
	}
	return all
}

func (v *View) messageOf(f *wire.FailedAssertion) string {
	return Portable(f.Message, v.suite.Module.Dir)
}

func (v *View) fileOf(f wire.StackLine) string { return fromHere(v.suite.Module.Absolute(f.File)) }

// fromHere makes a path relative if it is below the working directory.
func fromHere(path string) string {
	here, _ := os.Getwd() // without it, Rel fails
	if relative, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}

func packageFromHere(dir string) string {
	dir = fromHere(dir)
	if dir == "." || filepath.IsAbs(dir) {
		return dir
	}
	return "./" + dir
}
