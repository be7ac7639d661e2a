package gotest

import (
	"fmt"
	"io"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// progressInterval is the least time between two lines of progress, so that a CI job's log stays short.
const progressInterval = 15 * time.Second

// A planProgress tells the user how large the plans of a change are, and how long their rest will take.
type planProgress struct {
	out  io.Writer
	jobs int
	// latest holds the last status of each suite.
	latest map[*suite.BuiltSuite]search.PlanStatus
	// began is when the first plan was made, and saidAt when the last line of progress was printed.
	began, saidAt time.Time
}

func newPlanProgress(out io.Writer, jobs int) *planProgress {
	return &planProgress{out: out, jobs: jobs, latest: map[*suite.BuiltSuite]search.PlanStatus{}}
}

// note serves as search.Options.Progress.
func (p *planProgress) note(s *suite.BuiltSuite, status search.PlanStatus) {
	if p.began.IsZero() {
		p.began = time.Now()
		p.saidAt = p.began
	}
	_, isKnown := p.latest[s]
	p.latest[s] = status
	if !isKnown {
		size := render.Plural(status.Trials.Planned, "fault") + " in about " + render.Plural(status.RoundsLeft, "schedule")
		console.Say(p.out, fmt.Sprintf("the change's plan for %s has %s", s.Package(), size))
	}
	if time.Since(p.saidAt) >= progressInterval {
		p.saidAt = time.Now()
		console.Say(p.out, fmt.Sprintf("%.0fs: %s", time.Since(p.began).Seconds(), p.describe()))
	}
}

// describe leaves the analyses out of its estimate, because most failures come in the first rounds.
func (p *planProgress) describe() string {
	var trials races.TrialCount
	var left time.Duration
	for _, status := range p.latest {
		trials.Planned += status.Trials.Planned
		trials.Tried += status.Trials.Tried
		left += status.RoundTime * time.Duration(status.RoundsLeft)
	}
	text := fmt.Sprintf("tried %d of %s", trials.Tried, render.Plural(trials.Planned, "planned fault"))
	if left > 0 {
		text += "; the rest takes about " + findings.RoundedUp(left/time.Duration(p.jobs)) + ", and longer for each failure"
	}
	return text
}
