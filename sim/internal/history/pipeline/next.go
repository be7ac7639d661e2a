package pipeline

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

const suggestInit = "vmreplay init sets up a CI check for pull requests"

// stepWithoutNewFindings returns the most useful step after a search that has no new finding to show.
func (s *Conclusion) stepWithoutNewFindings(summary *render.Summary) string {
	if s.Settings.UpdateBaseline {
		return "give each new entry of " + shellword.Quote(s.Settings.Baseline) + " a reason, and commit the file"
	}
	if step := s.Unblock(); step != "" {
		return step
	}
	for i := range summary.Findings {
		if f := &summary.Findings[i]; !f.Known && f.Remedy != "" {
			return fmt.Sprintf("to settle finding %d, %s", f.Number, f.Remedy)
		}
	}
	if s.Subject.Tree == nil && !s.endedEarly() {
		return suggestInit
	}
	return s.searchLonger()
}

// Unblock returns the step that lets a search reach what this one did not, or "" if it has no such gap.
func (s *Conclusion) Unblock() string {
	if s.Scope.Interrupted() && !s.Clock.Expired {
		return "run the command again and let it finish, or limit its time with --for"
	}
	if len(s.unparsed()) > 0 {
		return goparse.Remedy()
	}
	if step := s.Asker.Step(); step != "" {
		return step
	}
	for _, h := range s.health.Samples {
		if h.Obstacle != nil && !s.Subject.Skipped[h.Sample] {
			return "to take the " + h.Sample.GetKind() + " further, " + h.Obstacle.Remedy
		}
	}
	covered := s.Covered()
	for _, k := range covered.Kinds {
		switch {
		case k.State.Exercised():
		case k.State == coverage.NotRun && s.Clock.Expired:
			return s.searchLonger()
		case k.State == coverage.NotRun:
			return "put a working " + k.Name + " in config/samples; the details say why its sample did not run"
		default:
			if i := slices.IndexFunc(covered.Blockers, waitsForInput); i >= 0 && !s.exercised() {
				return passBlocker(&covered.Blockers[i])
			}
			return "put a working " + k.Name + " in config/samples, with the objects that it needs"
		}
	}
	if result, _ := s.judgeCoverage(); result == verdict.Passed {
		return ""
	}
	if len(covered.Blockers) > 0 {
		return passBlocker(&covered.Blockers[0])
	}
	return "check the program and the samples above; --main and --installation correct them"
}

// waitsForInput reports whether a blocker needs something that the simulation lacks. A condition on a flag or a field
// usually guards an optional feature instead, and does not explain why a sample is stuck.
func waitsForInput(b coverage.Blocker) bool {
	return slices.ContainsFunc(b.Needs, func(n coverage.Prerequisite) bool {
		return n.Type == coverage.NeedsAnswer || n.Type == coverage.NeedsObject || n.Type == coverage.NeedsFile || n.Type == coverage.NeedsCall
	})
}

func passBlocker(b *coverage.Blocker) string {
	text := fmt.Sprintf("get a sample past %s, which %s", b.Position, b.Outcome.Text())
	if needs := b.NeedsText(); needs != "" {
		text += ": " + needs
	}
	return text
}

func (s *Conclusion) searchLonger() string {
	if s.Clock.Limit > 0 {
		return "give --for more time, to search further"
	}
	return "raise --budget, or replace it with a time such as --for 30m, to search further"
}
