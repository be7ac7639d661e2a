package setup

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
)

// maxSwitchProbes bounds the runs with one boolean flag less for an operator that does not start, and those with one more.
const maxSwitchProbes = 3

// withArg returns a copy of some arguments with one more. A subcommand comes first, and a flag last.
func withArg(args []string, arg string) []string {
	if strings.HasPrefix(arg, "-") {
		return slices.Concat(args, []string{arg})
	}
	return slices.Concat([]string{arg}, args)
}

// withArgument returns the candidate that passes one more argument to the operator. g says why.
func withArgument(t *trial, arg string, g Guess) candidate {
	next := t.setup
	g.Kind, g.Value, g.Text, g.Always = GuessedFlag, arg, "the argument "+arg, true
	next.pod.Args, next.guesses = withArg(next.pod.Args, arg), slices.Concat(next.guesses, []Guess{g})
	return candidate{What: g.Text, Setup: next}
}

// flags returns the needs for the flags that the operator names as it exits. A value stays if the operator then stops
// naming the flag.
func (p *proposer) flags(t *trial) (all []need) {
	if p.subject.Started || !t.exitsAtStart() {
		return nil
	}
	o := p.subject.Operator
	for _, f := range o.MissingFlags(t.output()) {
		all = append(all, need{Key: "flag " + f.Name, Candidates: func() (candidates []candidate) {
			for _, v := range o.FlagValues(f) {
				c := withArgument(t, v.Arg, Guess{Why: v.From + ", because the operator exits without this flag"})
				c.Sufficient, c.Usable = true, endsComplaint(func(output []string) bool { return o.Complains(output, f) })
				candidates = append(candidates, c)
			}
			return candidates
		}})
	}
	return all
}

// endsComplaint returns the test of a guess for an operator that exits at its start. The guess is usable if the operator
// starts, or if its output no longer has the complaint.
func endsComplaint(complains func(output []string) bool) func(*Attempt) bool {
	return func(a *Attempt) bool {
		return (a.Steps > 0 || a.exit() != nil) && (!a.exitsAtStart() || !complains(a.output()))
	}
}

// switches returns the need for a boolean flag with which the operator starts and reads the sample's kind.
func (b bench) switches(t *trial) []need {
	if !t.exitsAtStart() {
		return nil
	}
	g := Guess{Why: "without which the operator exits"}
	if lines := t.output(); len(lines) > 0 {
		g.Details = []string{"its last log line: " + lines[len(lines)-1]}
	}
	return []need{{Key: "switch", Candidates: func() (all []candidate) {
		unset := b.chooser.Subject.Operator.UnsetSwitches()
		for _, arg := range unset[:min(len(unset), maxSwitchProbes)] {
			c := withArgument(t, arg, g)
			c.Usable = func(a *Attempt) bool {
				return a.Steps > 0 && a.exit() == nil && diagnose.RequestsKind(&a.Sample, a.trace)
			}
			all = append(all, c)
		}
		return all
	}}}
}

// rescueStart handles an operator that exits although it has the flags and answers that it asks for.
func (b bench) rescueStart(a Attempt) (Attempt, error) {
	if b.chooser.Subject.Started || !a.exitsAtStart() || !b.chooser.Log.FirstTime("rescue") {
		return a, nil
	}
	fatal, err := b.fatalFlag()
	if err != nil {
		return a, err
	}
	if fatal != "" { // it stays, because the user or the installation has set it
		b.chooser.Log.Notifyf(render.Warning, "%s makes the operator exit; it starts without this argument", fatal)
		return a, b.chooser.Loader.Scratch.WriteInputs()
	}
	if a, err = b.climb(a, b.switches); err != nil || a.exitsAtStart() {
		return a, err
	}
	if a, err = b.complete(a); err != nil {
		return a, err
	}
	return b.chooser.tryEmptyAnswers(b.task, b.scenario, a)
}

// fatalFlag returns the boolean flag without which the operator starts, such as --help, or "".
func (b bench) fatalFlag() (string, error) {
	args, probes := b.chooser.Subject.Operator.Pod.Args, 0
	for i, arg := range slices.Backward(args) {
		hasValue := strings.Contains(arg, "=") && !strings.HasSuffix(arg, "=true") || i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		if !strings.HasPrefix(arg, "-") || hasValue {
			continue
		}
		probes++
		if probes > maxSwitchProbes || b.chooser.Scope.Interrupted() {
			break
		}
		without := b.current()
		without.pod.Args = slices.Delete(slices.Clone(args), i, i+1)
		if a, err := b.run(without); err != nil {
			return "", err
		} else if a.Steps > 0 && a.exit() == nil {
			return arg, nil
		}
	}
	return "", nil
}
