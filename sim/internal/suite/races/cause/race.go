package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// RaceOf names the operations that race, and derives the ID from the code that a fix would change.
func RaceOf(a *analysis.FailureAnalysis, v analysis.ControlVerdict) *races.Race {
	r := raceOfFault(a, v)
	r.DecidedBy = v.Rule
	isExplained := v.FatalLine.File != "" || v.Double.Place.File != "" || len(r.Waits) > 0
	if v.Class != races.TestRace && !isExplained {
		nameDamage(a, r)
	}
	return r
}

// raceOfFault tells the race as the kind of its faults does.
func raceOfFault(a *analysis.FailureAnalysis, v analysis.ControlVerdict) *races.Race {
	f := a.Failing.Failure
	r := &races.Race{Class: v.Class, Test: a.Failing.Test, Failure: *f, Evidence: slices.Clone(v.Evidence), First: a.Seen.Round, Runs: 1, IsUnfinished: a.IsCutShort}
	versions := a.Result.AllKubernetes()
	r.Kubernetes = versions[len(versions)-1].Version // the failing test is the last of its run
	r.Waits = f.Deadlock.Clauses()
	if d := runquery.DecisiveDeadlock(f, a.Schedule); d != nil && v.TestOperation == nil {
		explainDeadlock(a, r, d)
	} else {
		kinds.Of(a.Schedule).Explain(a, r, v)
	}
	if v.ForID != nil {
		uncorrected := raceOfFault(a, *v.ForID)
		r.ID = uncorrected.ID
		r.OtherIDs = uncorrected.OtherIDs
	}
	if v.FatalLine.File != "" { // all ways to one crash are one finding
		former := ""
		if v.ForID != nil {
			former = cmp.Or(r.OtherIDs.Former, cmp.Or(r.OtherIDs.Superseded...), r.ID)
		}
		r.OtherIDs = races.OtherIDs{Former: former}
		r.ID = races.IdentifyCrash(a.Suite(), v.FatalLine)
		r.Cause = v.FatalLine
	}
	return r
}

// DataRaceOf returns the race of a failure that the race detector has reported.
func DataRaceOf(a *analysis.FailureAnalysis) *races.Race {
	versions := a.Result.AllKubernetes()
	r := &races.Race{
		ID:           races.IdentifyDataRace(a.Suite(), a.Failing.Failure.DataRace),
		Class:        classify.OfDataRace(a.Failing.Failure.DataRace),
		Test:         a.Failing.Test,
		Kubernetes:   versions[len(versions)-1].Version,
		First:        a.Seen.Round,
		Runs:         1,
		IsUnfinished: a.IsCutShort,
	}
	r.SetFailure(a.Failing.Failure)
	return r
}

// TriggerOf describes the smallest schedule.
func TriggerOf(a *analysis.FailureAnalysis) (lines []string) {
	steps := len(a.SiblingsIn(a.Schedule.Entries))
	if steps > 1 {
		lines = append(lines, fmt.Sprintf("%d earlier specs of its Ordered container run first", steps))
	}
	for _, name := range a.ParallelRivals() {
		lines = append(lines, fmt.Sprintf("%q runs in parallel", name))
	}
	tests := runquery.TreeOf(a.Result)
	lateStart := describeLateStart(a)
	for _, t := range a.Result.Tests {
		isRival := tests.RivalAround(t.Name, a.Failing.Name) != nil
		isCountedStep := steps > 1 && slices.Contains(a.Seen.Group, t.Name)
		isListed := t.Kind != wire.SuiteNode && !isCountedStep
		if isListed && !isRival && t.Name != a.Failing.Name && !slices.Contains(a.Failing.Parents, t.Name) {
			lines = append(lines, fmt.Sprintf("%q runs first", t.Name))
		}
		for _, kind := range kinds.All {
			if lateStart == "" {
				lines = append(lines, kind.Describe(t, isRival)...)
			}
		}
	}
	if lateStart != "" {
		lines = append(lines, lateStart)
	}
	if a.Schedule.Goroutines != 0 {
		lines = append(lines, "goroutines run in another order")
	} else if a.Schedule.Seed != a.Suite().Seed {
		lines = append(lines, fmt.Sprintf("the seed %d gives other random values and another order of maps", a.Schedule.Seed))
	}
	if lines == nil && !a.Seen.IsUnprovoked {
		return []string{"no other test has run first"}
	}
	return lines
}

// describeLateStart returns the clause for faults whose only effect is that a controller starts after a deletion, or "". The
// place at which they have held that start, such as a lock of a logger, would only mislead.
func describeLateStart(a *analysis.FailureAnalysis) string {
	delay := a.Schedule.TotalDelay()
	if delay == 0 || kinds.Of(a.Schedule).NamesCause() || slices.ContainsFunc(a.Operations(), runquery.HasFault) {
		return ""
	}
	lost := classify.LostDeletionOf(a)
	if lost == nil {
		return ""
	}
	return fmt.Sprintf("%s starts %v late", runquery.ControllerNamed(lost.Queue), delay)
}
