package setup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

const (
	// maxModeProbes is how many of the proposed modes get a run.
	maxModeProbes = 6
	// maxModes is how many modes are searched. Each takes about as long as the operator's default.
	maxModes = 2
	// modesBudget is the number of steps after which no further mode gets a run.
	modesBudget = MaxProbeSteps
)

// A run reaches clearly other code than earlier runs if minNewBranches of its branches are new, and these are
// either a quarter of its branches or manyNewBranches.
const (
	minNewBranches  = 5
	manyNewBranches = 40
)

// A modeChoice compares the runs of samples in modes with their runs in the operator's default.
type modeChoice struct {
	chooser *Chooser
	task    *loop.T
	samples []*discover.Sample
	// scout is the sample with which each mode runs first.
	scout *discover.Sample
	// known holds the branches that each sample has reached by default and in the chosen modes.
	known map[*discover.Sample]map[int]bool
	// spent counts the steps of the runs in modes.
	spent int
}

// ChooseModes returns a copy of each sample for each mode in which the operator runs clearly other code for it.
// Only the first call returns any.
func (ch *Chooser) ChooseModes(t *loop.T, samples []*discover.Sample) (_ []*discover.Sample, err error) {
	c := ch.newModeChoice(samples)
	c.task = t
	if ch.modesChosen || c.scout == nil || len(ch.Subject.PackScenarios()) > 0 { // the time goes to the scenarios of a pack
		return nil, nil
	}
	ch.modesChosen = true
	if stored := ch.Subject.stored; stored != nil && stored.Modes != nil {
		ch.inModes = ch.restoreModes(samples)
	} else {
		ch.inModes, err = c.choose()
	}
	return ch.inModes, err
}

func (c *modeChoice) choose() (all []*discover.Sample, _ error) {
	ch := c.chooser
	modes, chosen, cost := ch.Subject.Operator.Modes(), 0, ch.Attempts[c.scout].Steps
	for i := range modes {
		if i == maxModeProbes || chosen == maxModes || c.spent+cost > modesBudget {
			ch.notifyUntried(modes[i:])
			break
		}
		inMode, err := c.samplesIn(&modes[i])
		if err != nil || ch.Scope.Interrupted() {
			return nil, err
		}
		if len(inMode) > 0 {
			ch.guessMode(&modes[i], inMode)
			all, chosen = append(all, inMode...), chosen+1
		}
	}
	return all, nil
}

func (ch *Chooser) newModeChoice(samples []*discover.Sample) *modeChoice {
	c := &modeChoice{chooser: ch, known: map[*discover.Sample]map[int]bool{}}
	for _, sample := range samples {
		if sample.Process() != discover.ProgramName {
			continue
		}
		a := ch.Attempts[sample]
		c.samples, c.known[sample] = append(c.samples, sample), a.branches()
		reachesMost := c.scout == nil || a.Reached > ch.Attempts[c.scout].Reached
		if a.Steps > 0 && reachesMost {
			c.scout = sample
		}
	}
	return c
}

// branches returns the numbers of the branches that an attempt took.
func (a *Attempt) branches() map[int]bool {
	all := map[int]bool{}
	if a.Result != nil {
		for _, b := range a.Result.Branches {
			all[b.Number] = true
		}
	}
	return all
}

// samplesIn returns the samples that are worth running in a mode. A mode that changes nothing for the scout, and
// makes the operator read no other kind, costs only one run.
func (c *modeChoice) samplesIn(m *discover.Mode) (all []*discover.Sample, _ error) {
	first, err := c.runIn(m, c.scout)
	if err != nil || first.Result == nil {
		return nil, err
	}
	if first.exitsAtStart() && diagnose.UnknownFlag(first.trace) != "" { // the flag belongs to another subcommand
		return nil, nil
	}
	if first.Steps == 0 || first.exitsAtStart() || slices.Contains(first.Result.Failed(), check.NoExit) {
		c.chooser.notifyBroken(m, &first)
		return nil, nil
	}
	byDefault := c.chooser.Attempts[c.scout]
	scoutDiffers := c.differs(c.scout, &first)
	for _, sample := range c.samples {
		a, newlyRead := first, !diagnose.RequestsKind(sample, byDefault.trace) && diagnose.RequestsKind(sample, first.trace)
		mayDiffer := scoutDiffers || newlyRead
		if !mayDiffer || c.chooser.Scope.Interrupted() {
			continue
		}
		if sample != c.scout {
			if a, err = c.runIn(m, sample); err != nil {
				return nil, err
			}
		}
		if c.differs(sample, &a) {
			maps.Copy(c.known[sample], a.branches())
			all = append(all, sample.InMode(m))
		}
	}
	return all, nil
}

func (c *modeChoice) runIn(m *discover.Mode, sample *discover.Sample) (Attempt, error) {
	b := c.chooser.benchOf(c.task, sample.InMode(m))
	a, err := b.run(b.current())
	c.spent += a.Steps
	return a, err
}

// differs reports whether a run in a mode does the work for a sample with clearly other code than earlier runs.
func (c *modeChoice) differs(sample *discover.Sample, a *Attempt) bool {
	if a.Steps == 0 || !diagnose.RequestsKind(sample, a.trace) {
		return false
	}
	byDefault := c.chooser.Attempts[sample]
	if byDefault.Steps > 0 && holdsBack(sample, byDefault.trace, a.trace) {
		return false
	}
	return isOtherCode(a.Result, c.known[sample])
}

// holdsBack reports whether a mode keeps the operator from acting or from creating objects, as a dry run does.
func holdsBack(sample *discover.Sample, byDefault, inMode *engine.Trace) bool {
	if diagnose.Acts(sample, byDefault) && !diagnose.Acts(sample, inMode) {
		return true
	}
	return createsObjects(byDefault) && !createsObjects(inMode)
}

// createsObjects reports whether the operator creates an object after the user's first action.
func createsObjects(run *engine.Trace) bool {
	return slices.ContainsFunc(run.Steps[firstUserStep(run):], func(step engine.Step) bool {
		return step.Point.Process == discover.ProgramName && slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
			return c.Before == nil && c.After != nil && !check.Heartbeat(c.Ref, c.After.Content())
		})
	})
}

func firstUserStep(run *engine.Trace) int {
	return max(0, slices.IndexFunc(run.Steps, func(step engine.Step) bool { return step.Point.Process == engine.User }))
}

// isOtherCode reports whether a run with steps takes clearly other branches than the known ones. Branches that
// it takes before the user's first action are the program's startup, and do not count.
func isOtherCode(r *run.Result, known map[int]bool) bool {
	from, seen := r.Trace.Steps[firstUserStep(r.Trace)].At, map[int]bool{}
	all, fresh := 0, 0
	for _, b := range r.Branches {
		if !seen[b.Number] && b.At >= from {
			all++
			if !known[b.Number] {
				fresh++
			}
		}
		seen[b.Number] = true
	}
	isLargePart := 4*fresh >= all || fresh >= manyNewBranches
	return fresh >= minNewBranches && isLargePart
}

func (ch *Chooser) guessMode(m *discover.Mode, samples []*discover.Sample) {
	var kinds []string
	for _, sample := range samples {
		kinds = append(kinds, sample.GetKind())
	}
	ch.Guesses.Add(Guess{
		Kind: GuessedMode, Topic: render.Added, Text: "the mode " + m.String(), Why: "in which the operator runs other code for " + strings.Join(kinds, ", "),
		Used: func(r *run.Result) bool {
			return slices.ContainsFunc(r.Scenario.Controllers, func(c scenario.Controller) bool {
				return c.Mode != nil && (&discover.Mode{Args: c.Mode.Args, Env: c.Mode.Env}).String() == m.String()
			})
		},
	})
}

// notifyBroken reports a mode in which the operator exits or hangs.
func (ch *Chooser) notifyBroken(m *discover.Mode, a *Attempt) {
	why := "the run is " + cmp.Or(string(a.Result.Status), "empty")
	if e := a.exit(); e != nil {
		why = e.Summary()
	}
	var details []string
	if lines := a.output(); len(lines) > 0 {
		details = []string{"its last log line: " + lines[len(lines)-1]}
	}
	ch.Log.Notify(render.Skipped, fmt.Sprintf("the mode %s: %s", m, why), details...)
}

// maxUntried is how many of the modes that got no run are named.
const maxUntried = 5

func (ch *Chooser) notifyUntried(modes []discover.Mode) {
	var names []string
	for _, m := range modes {
		names = append(names, m.Switch)
	}
	text := abridge.Join(names, ", ", maxUntried)
	ch.Log.Notifyf(render.Skipped, "the switches %s, which got no run; to search with one, pass it after \"--\" or set it in %s", text, ch.Subject.ProjectPath())
}
