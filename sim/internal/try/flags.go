package try

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// These bound the runs for an operator that does not start.
const (
	maxValueProbes  = 8 // with a value for a flag that it names
	maxSwitchProbes = 3 // with one boolean flag less, and as many with one more
)

// exit returns how the operator's process ended by itself, or nil.
func (a *attempt) exit() *sim.Exit {
	if a.result == nil {
		return nil
	}
	i := slices.IndexFunc(a.result.Exits, func(e sim.Exit) bool { return e.Process == discover.ProgramName })
	if i < 0 {
		return nil
	}
	return &a.result.Exits[i]
}

// exitsAtStart reports whether the operator ended before it read the sample's kind.
func (a *attempt) exitsAtStart() bool {
	return a.exit() != nil && !diagnose.RequestsKind(&a.sample, a.trace)
}

// output returns what the operator printed, and the value of its panic.
func (a *attempt) output() []string {
	lines := diagnose.Output(a.trace)
	if e := a.exit(); e != nil && e.Value != "" {
		lines = append(lines, e.Value)
	}
	return lines
}

// supplyFlags gives values to the flags that the operator names as it exits. A value stays if the operator
// then stops naming the flag.
func (s *session) supplyFlags(sc *workload.Scenario, last attempt) (attempt, error) {
	tried, probes := map[string]bool{}, 0
	for !s.started && last.exitsAtStart() {
		missing := slices.DeleteFunc(s.operator.MissingFlags(last.output()), func(f discover.Flag) bool { return tried[f.Name] })
		if len(missing) == 0 {
			break
		}
		f := missing[0]
		tried[f.Name] = true
		for _, v := range s.operator.FlagValues(f) {
			if probes++; probes > maxValueProbes || s.interrupted() {
				return last, nil
			}
			args := append(slices.Clone(s.operator.Pod.Args), v.Arg)
			next, err := s.glanceWith(sc, args)
			if err != nil {
				return last, err
			}
			if next.steps == 0 && next.exit() == nil || next.exitsAtStart() && s.operator.Complains(next.output(), f) {
				continue
			}
			s.guess(Guess{Text: "the argument " + v.Arg, Why: v.From + ", because the operator exits without this flag", Always: true})
			if err := s.setArgs(args); err != nil {
				return last, err
			}
			if last, err = s.attempt(sc); err != nil {
				return last, err
			}
			break
		}
	}
	return last, nil
}

// rescueStart handles an operator that exits although it has the flags and answers that it asks for.
func (s *session) rescueStart(sc *workload.Scenario, a attempt) (attempt, error) {
	if s.started || !a.exitsAtStart() || !s.firstTime("rescue") {
		return a, nil
	}
	fatal, err := s.fatalFlag(sc)
	if fatal != "" { // it stays, because the user or the installation has set it
		s.notifyf(Warning, "%s makes the operator exit; it starts without this argument", fatal)
	}
	if fatal != "" || err != nil {
		return a, err
	}
	arg, err := s.startingFlag(sc, &a)
	if arg == "" {
		return a, err
	}
	g := Guess{Text: "the argument " + arg, Why: "without which the operator exits", Always: true}
	if lines := a.output(); len(lines) > 0 {
		g.Details = []string{"its last log line: " + lines[len(lines)-1]}
	}
	s.guess(g)
	if err := s.setArgs(append(slices.Clone(s.operator.Pod.Args), arg)); err != nil {
		return a, err
	}
	if a, err = s.attempt(sc); err != nil {
		return a, err
	}
	return s.tryEmptyAnswers(sc, a)
}

// fatalFlag returns the boolean flag without which the operator starts, such as --help, or "".
func (s *session) fatalFlag(sc *workload.Scenario) (string, error) {
	args, probes := s.operator.Pod.Args, 0
	for i, arg := range slices.Backward(args) {
		hasValue := strings.Contains(arg, "=") && !strings.HasSuffix(arg, "=true") || i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		if !strings.HasPrefix(arg, "-") || hasValue {
			continue
		}
		if probes++; probes > maxSwitchProbes || s.interrupted() {
			break
		}
		if without, err := s.glanceWith(sc, slices.Delete(slices.Clone(args), i, i+1)); err != nil {
			return "", err
		} else if without.steps > 0 && without.exit() == nil {
			return arg, nil
		}
	}
	return "", nil
}

// startingFlag returns a boolean flag with which the operator starts and reads the sample's kind, or "". Of
// several, it is the one that stays closest to the run that exited. The others may become modes.
func (s *session) startingFlag(sc *workload.Scenario, exited *attempt) (best string, _ error) {
	flags, most, taken := s.operator.UnsetSwitches(), -1, exited.branches()
	for _, arg := range flags[:min(len(flags), maxSwitchProbes)] {
		if s.interrupted() {
			break
		}
		with, err := s.glanceWith(sc, append(slices.Clone(s.operator.Pod.Args), arg))
		if err != nil {
			return "", err
		}
		shared := with.branches()
		maps.DeleteFunc(shared, func(number int, _ bool) bool { return !taken[number] })
		if with.steps > 0 && with.exit() == nil && diagnose.RequestsKind(sc.Sample, with.trace) && len(shared) > most {
			best, most = arg, len(shared)
		}
	}
	return best, nil
}

// glanceWith runs a scenario once with other arguments.
func (s *session) glanceWith(sc *workload.Scenario, args []string) (attempt, error) {
	before := s.operator.Pod.Args
	if err := s.setArgs(args); err != nil {
		return attempt{}, err
	}
	a, err := s.glance(sc)
	if err != nil {
		return a, err
	}
	return a, s.setArgs(before)
}

func (s *session) setArgs(args []string) error {
	s.operator.Pod.Args = args
	return s.writeInputs()
}
