package findings

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
)

// A NamedReplay is the replay of a finding that the user has named. test --replay, run, show and diff --prove are views of it.
type NamedReplay struct {
	replay.Replayed
	// Current is the finding with the present names of its tests. It has a similar schedule if only that one fails.
	Current *racefile.RaceFile

	collector *SuiteCollector
	// isExcused reports that the finished analysis has shown that the failure is no finding.
	isExcused bool
}

// ReplayNamed replays a finding on its built suite. It first finishes an analysis that the search has not, and says so on
// progress. seed stands in for the seed of that search if the finding does not have it.
//
// It returns an error if the finding's test cannot run, because the user has asked for that one test.
func ReplayNamed(ctx context.Context, j *Judging, s *suite.BuiltSuite, saved *racefile.RaceFile, seed uint64, progress io.Writer) (*NamedReplay, error) {
	l := NewCollector(j, s)
	l.SavesReplayed = j.Save
	f, err := l.finish(ctx, saved, seed, progress)
	if err != nil {
		return nil, err
	}
	if f == nil {
		excused := replay.Replayed{Outcome: similar.Passes, Race: &saved.Race, Other: &saved.Race.Failure}
		return &NamedReplay{Replayed: excused, Current: saved, collector: l, isExcused: true}, nil
	}
	s.Seed = f.Race.Schedule.Seed
	l.kept = []*racefile.RaceFile{f}
	r, err := l.replay(ctx, s, f)
	if err != nil {
		return nil, err
	}
	if r.Outcome == similar.Absent {
		return nil, errors.New(absence(s, f, r))
	}
	l.AddReplayed(s, f, r)
	current := *f
	current.Race = *r.Race
	if r.Outcome == similar.FailsNearby {
		current.Race = *raceNow(r)
		current.Start = s.Start
	}
	return &NamedReplay{Replayed: r, Current: &current, collector: l}, nil
}

// Conclude returns the outcome, which has the verdict.
func (r *NamedReplay) Conclude(ctx context.Context) *SearchOutcome {
	return Conclude(ctx, r.collector.Judging, []*SuiteCollector{r.collector})
}

// Remarks says what the replay has tried, followed and tolerated, for a command that does not print the outcome.
func (r *NamedReplay) Remarks() (lines []string) {
	for _, n := range r.collector.report.Suite.Notes {
		lines = append(lines, n.Text)
	}
	id := r.Current.Race.ID
	if r.Outcome == similar.FailsNearby {
		lines = append(lines, id+": "+DescribeNearby(r.Replayed)+": "+strings.Join(r.Current.Race.Trigger, "; "))
	}
	if r.Failure != nil && r.Current.Accepted != "" {
		lines = append(lines, id+" is accepted: "+r.Current.Accepted)
	}
	return lines
}

// Replay is ReplayNamed for test --replay, which also prints the suite's own output, and may save the finding.
func Replay(ctx context.Context, j *Judging, s *suite.BuiltSuite, f *racefile.RaceFile, seed uint64, streams console.Streams) (*SearchOutcome, error) {
	r, err := ReplayNamed(ctx, j, s, f, seed, streams.Stderr)
	if err != nil {
		return nil, err
	}
	if err := runAloud(ctx, j, streams, s, r.Current.Race.Schedule); err != nil {
		return nil, err
	}
	if j.Save && !r.isExcused {
		r.collector.save(r.Current)
	}
	return r.Conclude(ctx), nil
}

// outputFlags are the switches of a test binary that only change what it prints.
var outputFlags = strings.Fields("test.v ginkgo.v ginkgo.vv ginkgo.no-color")

// runAloud runs a schedule to the end of the binary, because a suite prints a failure only after its test. It prints only
// the end of a long output unless the user has asked for details, because a suite may log megabytes.
func runAloud(ctx context.Context, j *Judging, streams console.Streams, s *suite.BuiltSuite, schedule races.Schedule) error {
	c := s.Case(schedule.Seed, schedule.Plan())
	c.Plan.Until = ""
	c.Stdout = streams.Stdout
	c.Stderr = streams.Stderr
	for _, arg := range s.Args {
		if slices.Contains(outputFlags, suite.FlagName(arg)) {
			c.Args = append(suite.Args{arg}, c.Args...)
		}
	}
	var held console.HeldOutput
	if !j.Layout.Verbose {
		c.Stdout = held.Hold(streams.Stdout)
		c.Stderr = held.Hold(streams.Stderr)
	}
	_, err := j.Runner(ctx, c)
	return errors.Join(err, held.Release(streams.Stderr, "--verbose prints all of it"))
}
