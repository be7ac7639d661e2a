package findings

import (
	"fmt"
	"math"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// A Coverage says how far the searches of one command have come with their planned trials, and what the rest would cost.
type Coverage struct {
	planned, tried int
	// roundsLeft and roundsInAll are those of the suite that needs the most.
	roundsLeft, roundsInAll int
	// growth is how many times as long the command has to search. Suites take turns, so the slowest suite decides.
	growth float64
	// Took is the duration of the search, or 0 if the output must not depend on the wall clock.
	Took time.Duration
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

// PlannedTrials counts the trials of all kinds.
func PlannedTrials(s *finding.SuiteDetails) int { return s.Trials + s.StallTrials + s.ClockTrials }

func (c *Coverage) add(r *finding.Report) {
	s := r.Suite
	planned := PlannedTrials(s)
	tried := min(s.Tried, s.Trials) + min(s.StallsTried, s.StallTrials) + min(s.ClocksTried, s.ClockTrials)
	c.planned += planned
	c.tried += tried
	rounds := r.Schedules.Total()
	if tried == planned || rounds == 0 || s.RoundsLeft == 0 {
		return
	}
	c.roundsLeft = max(c.roundsLeft, s.RoundsLeft)
	c.roundsInAll = max(c.roundsInAll, rounds+s.RoundsLeft)
	c.growth = max(c.growth, float64(rounds+s.RoundsLeft)/float64(rounds))
	c.Took = max(c.Took, time.Duration(s.Seconds*float64(time.Second)))
	c.hasBudgetLeft = c.hasBudgetLeft || rounds < r.Budget
	c.isSharded = c.isSharded || r.Of > 1
}

// IsPartial reports whether a planned trial has not run.
func (c Coverage) IsPartial() bool { return c.tried < c.planned }

// Share rounds down, so that 100% means every trial.
func (c Coverage) Share() string {
	percent := 100 * c.tried / max(c.planned, 1)
	if percent == 0 && c.tried > 0 {
		return "less than 1% of the planned trials"
	}
	return fmt.Sprintf("%d%% of the planned trials", percent)
}

// Sections returns the line with the share and the cost of the rest, or nil if nothing was planned.
func (c Coverage) Sections() []render.Section {
	if c.planned == 0 {
		return nil
	}
	text := c.Share()
	if c.roundsLeft > 0 {
		text += "; the rest needs about " + render.Plural(c.roundsLeft, "round")
	}
	if c.HasPace() {
		text += ", or " + roundedUp(c.wholeTime()-c.Took) + " at this pace"
	}
	return []render.Section{{Label: "covered", Text: text, Role: render.Outcome}}
}

// HasPace reports whether the time for the remaining trials is known.
func (c Coverage) HasPace() bool { return c.Took > 0 && c.roundsLeft > 0 }

func (c Coverage) wholeTime() time.Duration { return time.Duration(float64(c.Took) * c.growth) }

// Flag returns the limit with which a search is likely to run all trials. A search always begins with the first round, so the
// limit includes the rounds that have run.
func (c Coverage) Flag() string {
	budget := fmt.Sprint("--budget ", c.roundsInAll)
	if !c.HasPace() {
		return budget
	}
	const margin = 10 // the pace varies, so the limit is a tenth longer
	limit := "--for " + roundedUp(c.wholeTime()+c.wholeTime()/margin)
	switch {
	case c.isSharded:
		return budget + " " + limit
	case c.hasBudgetLeft:
		return limit + " without --budget"
	}
	return limit
}

// Advice says how to run the remaining trials, or returns nil if there are none.
func (c Coverage) Advice() []string {
	switch {
	case !c.IsPartial():
		return nil
	case c.roundsLeft == 0:
		return []string{"some planned trials have not run: raise --for or --budget, or select fewer tests"}
	}
	return []string{"to cover all planned trials, search with " + c.Flag()}
}

// roundedUp returns a value for --for without the digits that an estimate does not have.
func roundedUp(d time.Duration) string {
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
	summary.Sections = append(summary.Sections, c.Sections()...)
	if c.roundsLeft > 0 {
		summary.Next = append(c.Advice(), summary.Next...)
	}
}
