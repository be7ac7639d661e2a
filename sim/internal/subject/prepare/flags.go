package prepare

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// These bound the runs for an operator that does not start.
const (
	maxValueProbes  = 8 // with a value for a flag that it names
	maxSwitchProbes = 3 // with one boolean flag less, and as many with one more
)

// exit returns how the operator's process ended by itself, or nil.
func (a *Attempt) exit() *sim.Exit {
	if a.Result == nil {
		return nil
	}
	i := slices.IndexFunc(a.Result.Exits, func(e sim.Exit) bool { return e.Process == discover.ProgramName })
	if i < 0 {
		return nil
	}
	return &a.Result.Exits[i]
}

// exitsAtStart reports whether the operator ended before it read the sample's kind.
func (a *Attempt) exitsAtStart() bool {
	return a.exit() != nil && !diagnose.RequestsKind(&a.Sample, a.trace)
}

// output returns what the operator printed, and the value of its panic.
func (a *Attempt) output() []string {
	lines := diagnose.Output(a.trace)
	if e := a.exit(); e != nil && e.Value != "" {
		lines = append(lines, e.Value)
	}
	return lines
}

// addFlags gives values to the flags that the operator names as it exits. A value stays if the operator
// then stops naming the flag.
func (ch *Chooser) addFlags(sc *workload.Scenario, last Attempt) (Attempt, error) {
	tried, probes := map[string]bool{}, 0
	for !ch.Subject.Started && last.exitsAtStart() {
		missing := slices.DeleteFunc(ch.Subject.Operator.MissingFlags(last.output()), func(f discover.Flag) bool { return tried[f.Name] })
		if len(missing) == 0 {
			break
		}
		f := missing[0]
		tried[f.Name] = true
		for _, v := range ch.Subject.Operator.FlagValues(f) {
			probes++
			if probes > maxValueProbes || ch.Scope.Interrupted() {
				return last, nil
			}
			args := append(slices.Clone(ch.Subject.Operator.Pod.Args), v.Arg)
			next, err := ch.glanceWith(sc, args)
			if err != nil {
				return last, err
			}
			if next.Steps == 0 && next.exit() == nil || next.exitsAtStart() && ch.Subject.Operator.Complains(next.output(), f) {
				continue
			}
			ch.Guesses.Add(Guess{Kind: GuessedFlag, Value: v.Arg, Text: "the argument " + v.Arg, Why: v.From + ", because the operator exits without this flag", Always: true})
			if err := ch.setArgs(args); err != nil {
				return last, err
			}
			if last, err = ch.attempt(sc); err != nil {
				return last, err
			}
			break
		}
	}
	return last, nil
}

// rescueStart handles an operator that exits although it has the flags and answers that it asks for.
func (ch *Chooser) rescueStart(sc *workload.Scenario, a Attempt) (Attempt, error) {
	if ch.Subject.Started || !a.exitsAtStart() || !ch.Log.FirstTime("rescue") {
		return a, nil
	}
	fatal, err := ch.fatalFlag(sc)
	if fatal != "" { // it stays, because the user or the installation has set it
		ch.Log.Notifyf(notice.Warning, "%s makes the operator exit; it starts without this argument", fatal)
	}
	if fatal != "" || err != nil {
		return a, err
	}
	arg, err := ch.startingFlag(sc, &a)
	if arg == "" {
		return a, err
	}
	g := Guess{Kind: GuessedFlag, Value: arg, Text: "the argument " + arg, Why: "without which the operator exits", Always: true}
	if lines := a.output(); len(lines) > 0 {
		g.Details = []string{"its last log line: " + lines[len(lines)-1]}
	}
	ch.Guesses.Add(g)
	if err := ch.setArgs(append(slices.Clone(ch.Subject.Operator.Pod.Args), arg)); err != nil {
		return a, err
	}
	if a, err = ch.attempt(sc); err != nil {
		return a, err
	}
	return ch.tryEmptyAnswers(sc, a)
}

// fatalFlag returns the boolean flag without which the operator starts, such as --help, or "".
func (ch *Chooser) fatalFlag(sc *workload.Scenario) (string, error) {
	args, probes := ch.Subject.Operator.Pod.Args, 0
	for i, arg := range slices.Backward(args) {
		hasValue := strings.Contains(arg, "=") && !strings.HasSuffix(arg, "=true") || i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		if !strings.HasPrefix(arg, "-") || hasValue {
			continue
		}
		probes++
		if probes > maxSwitchProbes || ch.Scope.Interrupted() {
			break
		}
		if without, err := ch.glanceWith(sc, slices.Delete(slices.Clone(args), i, i+1)); err != nil {
			return "", err
		} else if without.Steps > 0 && without.exit() == nil {
			return arg, nil
		}
	}
	return "", nil
}

// startingFlag returns a boolean flag with which the operator starts and reads the sample's kind, or "". If several
// flags qualify, it returns the one whose run shares most branches with the run that exited. The other flags may
// become modes.
func (ch *Chooser) startingFlag(sc *workload.Scenario, exited *Attempt) (best string, _ error) {
	flags, most, taken := ch.Subject.Operator.UnsetSwitches(), -1, exited.branches()
	for _, arg := range flags[:min(len(flags), maxSwitchProbes)] {
		if ch.Scope.Interrupted() {
			break
		}
		with, err := ch.glanceWith(sc, append(slices.Clone(ch.Subject.Operator.Pod.Args), arg))
		if err != nil {
			return "", err
		}
		shared := with.branches()
		maps.DeleteFunc(shared, func(number int, _ bool) bool { return !taken[number] })
		if with.Steps > 0 && with.exit() == nil && diagnose.RequestsKind(sc.Sample, with.trace) && len(shared) > most {
			best, most = arg, len(shared)
		}
	}
	return best, nil
}

// glanceWith runs a scenario once with other arguments.
func (ch *Chooser) glanceWith(sc *workload.Scenario, args []string) (Attempt, error) {
	before := ch.Subject.Operator.Pod.Args
	if err := ch.setArgs(args); err != nil {
		return Attempt{}, err
	}
	a, err := ch.glance(sc)
	if err != nil {
		return a, err
	}
	return a, ch.setArgs(before)
}

func (ch *Chooser) setArgs(args []string) error {
	ch.Subject.Operator.Pod.Args = args
	return ch.Runner.WriteInputs()
}
