package try

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// These bound the runs for an operator that does not start.
const (
	maxValueProbes = 8 // with one more flag
	maxFatalProbes = 3 // with one flag less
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

// nameFatalFlag reports the flag without which an operator that exits would start, such as --help. The flag
// stays, because the user or the installation has set it.
func (s *session) nameFatalFlag(sc *workload.Scenario, a attempt) error {
	if s.started || !a.exitsAtStart() || !s.firstTime("fatal flag") {
		return nil
	}
	args, probes := s.operator.Pod.Args, 0
	for i, arg := range slices.Backward(args) {
		hasValue := strings.Contains(arg, "=") && !strings.HasSuffix(arg, "=true") || i+1 < len(args) && !strings.HasPrefix(args[i+1], "-")
		if !strings.HasPrefix(arg, "-") || hasValue {
			continue
		}
		if probes++; probes > maxFatalProbes || s.interrupted() {
			break
		}
		without, err := s.glanceWith(sc, slices.Delete(slices.Clone(args), i, i+1))
		if err != nil {
			return err
		}
		if without.steps > 0 && without.exit() == nil {
			s.notifyf(Warning, "%s makes the operator exit; it starts without this argument", arg)
			break
		}
	}
	return nil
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
