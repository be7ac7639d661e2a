package findings

import (
	"fmt"
	"math"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// A search is advised to go on only up to these limits, or to twice what the user has just given it. A selection of tests that
// needs more is too wide, because a narrower one finds the same races sooner.
const (
	longestAdvisedTime  = 30 * time.Minute
	mostAdvisedRounds   = 2000
	timeForFewerTests   = 10 * time.Minute
	advisedGrowthAtMost = 2
)

// A Coverage says how far the searches of one command have come with their planned trials, and what the rest would cost.
// People read "planned faults" for the trials, and "schedules" for the rounds.
type Coverage struct {
	// tried includes the trials that earlier searches have run with the same code, and triedEver those with any code.
	planned, tried, triedEver int
	// searches is 0 for searches without a memory.
	searches int
	// tests counts the searched tests of all suites.
	tests int
	// roundsInAll is the number of rounds with which the suite that needs the most would run all its trials.
	roundsInAll int
	// growth is how many times as long the command has to search, or 0 if that is unknown. Suites take turns, so the slowest
	// suite decides.
	growth float64
	// took is the duration of the search, or 0 if the output must not depend on the wall clock.
	took time.Duration
	// hasBudgetLeft reports that the search has ended before its --budget, and isSharded that the reports come from several shards.
	hasBudgetLeft, isSharded bool
}

// CoverageOf leaves out the report of a single shard, because the other shards may have run the trials that the report lacks.
func CoverageOf(reports ...*finding.Report) (c Coverage) {
	for _, r := range reports {
		if len(r.Shards) >= r.Of {
			c.add(r)
		}
	}
	return c
}

func (c *Coverage) add(r *finding.Report) {
	s := r.Suite
	planned := PlannedTrials(s)
	tried := triedTrials(s)
	if s.Searches > 0 {
		tried = min(s.Current, planned)
		c.triedEver += min(s.Covered, planned)
	}
	c.searches = max(c.searches, s.Searches)
	c.planned += planned
	c.tried += tried
	c.tests += s.Tests
	rounds := r.Schedules.Total()
	if tried == planned || rounds == 0 || s.RoundsLeft == 0 {
		return
	}
	c.roundsInAll = max(c.roundsInAll, rounds+s.RoundsLeft)
	c.growth = max(c.growth, float64(rounds+s.RoundsLeft)/float64(rounds))
	c.took = max(c.took, time.Duration(s.Seconds*float64(time.Second)))
	c.hasBudgetLeft = c.hasBudgetLeft || rounds < r.Budget
	c.isSharded = c.isSharded || r.Of > 1
}

// IsPartial reports whether a planned trial has not run.
func (c Coverage) IsPartial() bool { return c.tried < c.planned }

// Untried returns the share of the trials that have not run. It rounds up, so that a search never seems more complete than it is.
func (c Coverage) Untried() string {
	faults := "of the planned faults"
	if c.triedEver > c.tried {
		faults += " with the present code"
	}
	percentTried := 100 * c.tried / max(c.planned, 1)
	if percentTried == 0 && c.tried > 0 {
		return "more than 99% " + faults
	}
	return fmt.Sprintf("%d%% %s", 100-percentTried, faults)
}

// Tried returns the share of the trials that have run, or "" if none is planned. It rounds down.
func (c Coverage) Tried() string {
	if c.planned == 0 {
		return ""
	}
	return fmt.Sprintf("%d%% of the planned faults", 100*c.tried/c.planned)
}

// IsRemembered reports whether the next search with the same command continues this one.
func (c Coverage) IsRemembered() bool { return c.searches > 0 }

// Together says what all searches have tried together, or returns "" unless this one continues another.
func (c Coverage) Together() string {
	switch {
	case c.searches < 2 || c.planned == 0:
		return ""
	case c.triedEver < c.planned:
		return fmt.Sprintf("%d searches together have tried %d of %d planned faults", c.searches, c.triedEver, c.planned)
	}
	return fmt.Sprintf("%d searches together have completed the plan", c.searches)
}

// Advice says how to go on with a search that IsPartial.
func (c Coverage) Advice() string {
	const again = "run the same command with "
	switch {
	case c.IsRemembered() && c.triedEver == c.planned:
		return "run the same command again, which continues with the faults that were tried longest ago"
	case c.IsRemembered():
		return "run the same command again, which continues with the faults that no search has tried"
	case c.growth == 0:
		return "to try more faults, " + again + "a higher --for or --budget, or select fewer tests"
	case c.isWithinReach():
		return "to try all planned faults, " + again + c.limitForAll()
	case c.tests > 1:
		return "select fewer tests, with one package and -run or -ginkgo.focus, and search those with --for " + RoundedUp(timeForFewerTests)
	case c.took < timeForFewerTests:
		return "to try more faults, " + again + c.timeLimit(timeForFewerTests)
	}
	return "to try other faults, " + again + "another --seed"
}

// isWithinReach reports whether it is reasonable to ask the user for a search that runs all trials.
func (c Coverage) isWithinReach() bool {
	switch {
	case c.growth <= advisedGrowthAtMost:
		return true
	case c.took == 0:
		return c.roundsInAll <= mostAdvisedRounds
	}
	return c.timeForAll() <= longestAdvisedTime
}

// timeForAll includes the rounds that have run, because a search without a memory begins with the first round.
func (c Coverage) timeForAll() time.Duration {
	const margin = 10 // the pace varies, so the time is a tenth longer
	whole := time.Duration(float64(c.took) * c.growth)
	return whole + whole/margin
}

// limitForAll returns the flags with which a search is likely to run all trials.
func (c Coverage) limitForAll() string {
	if c.took == 0 {
		return fmt.Sprint("--budget ", c.roundsInAll)
	}
	return c.timeLimit(c.timeForAll())
}

// timeLimit returns the flags with which a search takes some time, and is not ended earlier by its present --budget.
func (c Coverage) timeLimit(d time.Duration) string {
	limit := "--for " + RoundedUp(d)
	switch {
	case c.isSharded: // shards need a budget
		return fmt.Sprintf("--budget %d %s", c.roundsInAll, limit)
	case c.hasBudgetLeft || c.took == 0:
		return limit + " without --budget"
	}
	return limit
}

// RoundedUp returns a value for --for without the digits that an estimate does not have.
func RoundedUp(d time.Duration) string {
	switch {
	case d <= 90*time.Second:
		return fmt.Sprintf("%.0fs", max(math.Ceil(d.Seconds()), 1))
	case d <= 2*time.Hour:
		return fmt.Sprintf("%.0fm", math.Ceil(d.Minutes()))
	}
	return fmt.Sprintf("%.0fh", math.Ceil(d.Hours()))
}

// recordDuration leaves out the duration of a search that its budget has ended, because two such searches have equal reports.
func recordDuration(r *finding.Report, took time.Duration, budget int) {
	if budget == 0 || r.Schedules.Total() < budget {
		r.Suite.Seconds = took.Round(time.Millisecond).Seconds()
	}
}

// RecordDuration enters how long the search of AddSearch has taken, together with the searches of the other suites.
func (l *SuiteCollector) RecordDuration(took time.Duration, limits Limits) {
	if l.report.Suite.RoundsLeft > 0 {
		recordDuration(l.report, took, limits.rounds())
	}
}

// AddCoverage completes the summary of a Report whose search has not found the failure that it was looking for.
func AddCoverage(summary *render.Summary, r *finding.Report, took time.Duration) {
	if r.Suite.RoundsLeft > 0 {
		recordDuration(r, took, r.Budget)
	}
	c := CoverageOf(r)
	if !c.IsPartial() {
		return
	}
	summary.Sections = append(summary.Sections, render.Section{Label: render.LabelNotTried, Text: c.Untried(), Role: render.Outcome})
	if c.growth > 0 {
		summary.Next = append([]string{c.Advice()}, summary.Next...)
	}
}
