package reach

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Explain gives an obstacle to each missed block that has none. It needs no run, so call it last, also if Search has not run.
func Explain(sheet *effect.Sheet) { explain(sheet, [2][]coverage.Miss{}) }

// explain is Explain with the unmet requests of each revision.
func explain(sheet *effect.Sheet, misses [2][]coverage.Miss) {
	ran := sheet.Executed()
	for _, f := range sheet.Code.Functions {
		entry := entryOf(sheet.Code, f)
		for _, b := range f.Blocks {
			if !sheet.Ran(b) && !sheet.IsExplained(b) {
				target, side := aimAt(b, entry, ran)
				start := newCaseFor(target, sheet.RunsOnlyInSpecs(f))
				obstacle := obstacleOf(target, side, ran[side], misses[side], start)
				obstacle.NeedsSpec = start.isSpec
				sheet.Explain(b, obstacle)
			}
		}
	}
}

// misses returns the unmet requests of the trials that a failing call has kept from the change. Only a call stack relates a
// request to that call, so one such trial of each sample runs again.
func (s *search) misses(t *loop.T, o *discover.Operator) (all [2][]coverage.Miss) {
	done := map[leadKey]bool{}
	for _, l := range s.leads {
		key := leadKey{sample: l.sample, side: l.side}
		if l.fork == nil || done[key] || l.fork.Distance > l.goal.nearest[l.target] || s.isPassed(l) || len(l.from.schedule) > 0 {
			continue
		}
		if b := l.fork.Blocker(nil); b == nil || b.Outcome == coverage.NeverTrue || b.Outcome == coverage.NeverIterated {
			continue
		}
		if r := s.withStacks(t, l.from, l.side); r.Status == run.Judged {
			all[l.side] = append(all[l.side], diagnose.Misses(diagnose.ReadsOf(o, r))...)
		}
		done[key] = true
	}
	return all
}

// A newCase is the way in which the user can begin a case for a target.
type newCase struct {
	step   string
	isSpec bool
	// startsController reports that the case must start the target's controller, because no program does.
	startsController bool
}

// newCaseFor chooses between a spec and a scenario. A scenario only gets where the main function leads.
func newCaseFor(target *coverage.TargetLine, runsOnlyInSpecs bool) newCase {
	const newScenario = "vmreplay new scenario NAME"
	switch owners := target.Owners(); {
	case hasOnlyUnusedOwners(target):
		return newCase{step: "write a spec that starts " + owners[0].Name, isSpec: true, startsController: true}
	case runsOnlyInSpecs:
		return newCase{step: "write another spec", isSpec: true}
	case len(owners) > 0 && owners[0].Kind != "":
		return newCase{step: newScenario + " --kind " + owners[0].Kind}
	}
	return newCase{step: newScenario}
}

func hasOnlyUnusedOwners(target *coverage.TargetLine) bool {
	owners := target.Owners()
	return len(owners) > 0 && !slices.ContainsFunc(owners, func(o coverage.ReachingController) bool { return !o.IsUnused(target) })
}

// obstacleOf says what has kept all runs of a revision from a target.
func obstacleOf(target *coverage.TargetLine, side coverage.Side, ran coverage.BlockSet, misses []coverage.Miss, start newCase) effect.Hindrance {
	where := [2]string{" of the base", ""}[side]
	if len(ran) == 0 {
		return effect.Hindrance{Text: "no code" + where + " ran", Next: "vmreplay try asks for what the operator needs to start"}
	}
	owners, forks := target.Owners(), target.Forks(ran)
	if len(forks) > 0 {
		if b := forks[0].Blocker(misses); b != nil {
			text := fmt.Sprintf("%s%s %s", b.Position, where, b.Outcome.Text())
			if needs := b.NeedsText(); needs != "" {
				text += " (" + needs + ")"
			}
			return effect.Hindrance{Text: text, Blocker: b, Next: remedy(b, start.step)}
		}
	}
	blocks := slices.Collect(maps.Keys(ran))
	isIdle := len(owners) > 0 && !slices.ContainsFunc(owners, func(o coverage.ReachingController) bool { return o.Ran(blocks) })
	switch folders, hasCaller := target.MainFolders(); {
	case len(forks) == 0 && len(folders) > 0:
		return effect.Hindrance{
			Text: "it belongs to the program in " + strings.Join(folders, " and ") + ", which did not run",
			Next: "if that program is a controller, add --main " + strings.TrimSuffix("./"+folders[0], "/.") + "; otherwise write a Go test",
		}
	case isIdle && start.startsController:
		return effect.Hindrance{Text: "no program starts its controller " + owners[0].Name, Next: start.step}
	case isIdle:
		return effect.Hindrance{Text: "its controller " + owners[0].Name + " never reconciled an object", Next: start.step + ", and create such an object in it"}
	case len(forks) > 0:
		return effect.Hindrance{
			Text: fmt.Sprintf("the function at %s%s was never called", forks[0].Position(), where), Next: start.step + ", and add the event that this function handles",
		}
	case !hasCaller:
		return effect.Hindrance{Text: "nothing in the module calls it by name", Next: "write a Go test that calls it"}
	}
	return effect.Hindrance{Text: "none of its callers ran", Next: start.step + ", or write a Go test that calls it"}
}

// remedy says how the user can give a condition its other outcome. scenario is the command that starts a scenario.
func remedy(b *coverage.Blocker, scenario string) string {
	var need coverage.Prerequisite
	if len(b.Needs) > 0 {
		need = b.Needs[0]
	}
	switch need.Type {
	case coverage.NeedsFlag:
		return "end the command with -- " + need.Name + "=VALUE"
	case coverage.NeedsAnswer, coverage.NeedsFile:
		return "vmreplay fake, which replaces the functions that need " + need.Name
	case coverage.NeedsCall:
		return "vmreplay try shows why " + need.Name + " fails; if it calls an application, run vmreplay fake"
	case coverage.NeedsVariable:
		return scenario + ", and set " + need.Name + " in the env of its controller"
	case coverage.NeedsObject:
		return scenario + ", and create " + need.Name + " in it"
	case coverage.NeedsField:
		return scenario + ", and set " + strings.Join(coverage.BlockingFields(b), " and ") + " in it"
	case coverage.NeedsFailure:
		return scenario + ", and make " + need.Name + " fail with a fault, a stub or an invalid value"
	}
	return scenario + ", and give the condition at " + b.Position.String() + " its other outcome"
}
