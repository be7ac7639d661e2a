package directed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// A ReportVerdict says whether a report was reproduced.
type ReportVerdict string

// The verdicts.
const (
	// Reproduced means that a run shows all that the report does, and fails a check.
	Reproduced ReportVerdict = "reproduced"
	// Recovers means that runs show all that the report does, but none of them fails because of it.
	Recovers ReportVerdict = "recovers"
	// NotReached means that no run shows all that the report does.
	NotReached ReportVerdict = "not-reached"
)

// A Reproduction is the result of a search, without its finding.
type Reproduction struct {
	Verdict ReportVerdict `json:"verdict"`
	// Interrupted reports that a signal or the time limit ended the search.
	Interrupted bool `json:"interrupted"`
	// Runs counts the histories and the schedules.
	Runs  int           `json:"runs"`
	Lines []MatchedLine `json:"lines"`
	// Nearest is the run that came nearest. It is nil if the report was reproduced.
	Nearest *Nearest `json:"nearest,omitempty"`
}

// A MatchedLine is a log line of the report, beside that of the failing or the nearest run.
type MatchedLine struct {
	// From is the file and line of the report.
	From     string `json:"from"`
	Reported string `json:"reported"`
	Use      Use    `json:"use"`
	// Sites are the places in the source that have its text.
	Sites []coverage.Position `json:"sites,omitempty"`
	// Logged is the run's line, or "" if it has none.
	Logged string `json:"logged,omitempty"`
}

// Nearest describes the run that came nearest to the report.
type Nearest struct {
	// ID is the argument of run and show that replays it, or "" if it could not be saved.
	ID      string   `json:"id,omitempty"`
	Trigger []string `json:"trigger"`
	// Blocker is the condition that kept it from the first missing line, if one is known.
	Blocker *coverage.Blocker `json:"blocker,omitempty"`
	// EndState lists how its end differs from the report's live objects.
	EndState []string `json:"endState,omitempty"`
}

// Conclude returns the outcome of a search whose loop has ended, and adds that outcome to the summary of its reports.
// expired reports that the time limit has ended the search. sections follow those of the search.
func (s *LogSearch) Conclude(ctx context.Context, summary *render.Summary, expired bool, sections ...render.Section) Reproduction {
	o := Reproduction{Verdict: Reproduced, Interrupted: ctx.Err() != nil || expired, Runs: s.Runs()}
	shown := s.found
	if s.found == nil {
		for _, untried := range s.seeming { // the search has ended before their restart
			s.note(untried.attempt)
		}
		o.Verdict, o.Nearest = NotReached, s.describeNearest(ctx)
		if shown = s.nearest.progress; shown != nil && shown.Complete() && len(s.Goal.followed)+len(s.Goal.ends) > 0 {
			o.Verdict = Recovers
		}
	}
	o.Lines = s.Goal.linesBeside(shown)
	summary.Scenarios, summary.Schedules = s.histories, o.Runs
	summary.Nothing = "the report was not reproduced"
	summary.Sections = slices.Concat(render.WithRole(render.Outcome, s.sections(&o, shown)), sections)
	summary.SuggestReplay(s.Goal.source.Dir != "")
	summary.Next = append(summary.Next, s.nextSteps(&o)...)
	return o
}

// nextSteps says what to do after a search. The most useful step comes first, because the short output has only one.
func (s *LogSearch) nextSteps(o *Reproduction) []string {
	switch {
	case o.Verdict == Reproduced && !s.Goal.All:
		return []string{"add --all to search for other bugs that log the same lines"}
	case o.Verdict == NotReached && o.Nearest == nil && o.Interrupted:
		return []string{"give the search more time with --for"}
	case o.Nearest == nil:
		return nil
	}
	var show []string
	if o.Nearest.ID != "" {
		show = []string{fmt.Sprintf("vmreplay show %s prints every step of the nearest run", o.Nearest.ID)}
	}
	if absent := s.absentKinds(o); len(absent) > 0 {
		return append([]string{s.adviceForAbsent(absent[0])}, show...)
	}
	if o.Verdict == NotReached {
		return []string{strings.Join(append(show, "to come nearer, "+writeSteps), "; "), s.advice(o)}
	}
	return append(show, s.advice(o))
}

// describeNearest shrinks, saves and describes the nearest run. It returns nil if no run was conclusive.
func (s *LogSearch) describeNearest(ctx context.Context) *Nearest {
	a := &s.nearest
	if a.progress == nil {
		return nil
	}
	a.start = cmp.Or(a.judgedIn, a.start)
	trigger := append([]string{}, a.start.Trigger...)
	if len(a.schedule) > 0 {
		a.start.player.Detach()
		a.schedule = faults.Shrink(a.schedule, func(t fault.Schedule) bool {
			if ctx.Err() != nil {
				return false
			}
			r, cause := a.start.player.Probe(t, false)
			return r.Status == run.Judged && s.Goal.Measure(r).value() >= a.progress.value() && (a.failed || cause == "")
		})
		if r, _ := a.start.player.Probe(a.schedule, false); r.Status == run.Judged { // a time limit or a signal aborts the run
			a.progress = s.Goal.Measure(r)
			a.survivesRestart = survivesRestart(r)
			a.trace = r.Trace
		}
		trigger = append(trigger, narrate.Faults(a.start.player.Scenario, a.trace, a.schedule)...)
	}
	n := &Nearest{ID: a.start.Keep(a.schedule), Trigger: trigger, Blocker: s.blocker()}
	for i, differences := range a.progress.differences {
		if len(differences) > 0 {
			n.EndState = append(n.EndState, fmt.Sprintf("%s %s: %s", s.Goal.ends[i].kind, s.Goal.ends[i].name, strings.Join(differences, "; ")))
		}
	}
	return n
}

// linesBeside returns the report's lines with those of a run, whose progress may be nil.
func (g *Goal) linesBeside(p *Nearness) []MatchedLine {
	all := []MatchedLine{}
	for _, l := range g.lines {
		shown := MatchedLine{From: l.Line.Origin.String(), Reported: l.Line.Text, Use: l.use}
		for _, site := range l.Sites {
			shown.Sites = append(shown.Sites, g.position(site))
		}
		if i := slices.Index(g.followed, l); i >= 0 && p != nil {
			shown.Logged = p.sightings[i].text
		}
		all = append(all, shown)
	}
	return all
}
