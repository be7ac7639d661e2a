package discover

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// A Mode is a way to run the operator's program that the installation does not use: with one more boolean
// flag, feature gate, environment variable or chart value.
type Mode struct {
	// Name is part of the names of the mode's scenarios.
	Name string
	// Switch is the name of the flag, gate, variable or chart value.
	Switch string
	// Args follow the pod's arguments, and Env overrides its variables.
	Args []string
	Env  map[string]string
}

func newMode(name string, args []string, env map[string]string) Mode {
	return Mode{Name: strings.ReplaceAll(strings.TrimSpace(repofile.Phrase(name)), " ", "-"), Switch: name, Args: args, Env: env}
}

// String returns the mode's variables and arguments as a shell has them.
func (m *Mode) String() string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(m.Env)) {
		all = append(all, name+"="+m.Env[name])
	}
	return strings.Join(append(all, m.Args...), " ")
}

const gatesFlag = "--feature-gates"

// unsafeSwitches mark the switches that are never proposed. A run cannot tell that they turn correctness off:
// the code that they reach is new, and its failures are intended.
var unsafeSwitches = []string{
	"dry", "dryrun", "disable", "disabled", "skip", "no", "ignore", "force", "unsafe", "insecure", "read only", "readonly",
	"test", "testing", "fake", "mock", "chaos",
}

// idleSwitches mark the switches that most programs have, and that are not worth a run.
var idleSwitches = []string{"help", "version", "http2", "leader", "debug", "pprof", "profiling", "metrics"}

func isProposable(name string) bool {
	return !repofile.HasWord(name, unsafeSwitches...) && !repofile.HasWord(name, idleSwitches...)
}

// Modes proposes other ways to run the operator. The modes that the repository's documents and manifests mention
// most come first. A switch that the pod sets already is left out, unless the installation's chart offers its
// other value.
func (o *Operator) Modes() []Mode {
	var all []Mode
	if o.chart != nil {
		all = o.chart.modes(workloads.NamesOf(o.repo.Dir, o.Programs[0].Dir), &o.Pod)
	}
	d := o.declared()
	args, env := slices.Clone(o.Pod.Args), []map[string]string{o.Pod.Env}
	for _, c := range o.Companions {
		if c.Program == o.Programs[0].Dir {
			args, env = append(args, c.Pod.Args...), append(env, c.Pod.Env)
		}
	}
	for _, m := range all {
		args, env = append(args, m.Args...), append(env, m.Env)
	}
	for _, f := range d.Flags {
		if f.Type == "Bool" && f.Zero && !commandline.SetsFlag(args, f.Name) {
			all = append(all, newMode(f.Name, []string{"--" + f.Name}, nil))
		}
	}
	for _, gate := range d.Gates {
		if o.repo.Code.HasGatesFlag && !setsGate(args, o.Pod.Env, gate) {
			all = append(all, newMode(gate, []string{gatesWith(o.Pod.Args, gate)}, nil))
		}
	}
	for _, name := range d.Variables {
		if !slices.ContainsFunc(env, func(set map[string]string) bool { _, has := set[name]; return has }) {
			all = append(all, newMode(name, nil, map[string]string{name: "true"}))
		}
	}
	named := map[string]bool{}
	all = slices.DeleteFunc(all, func(m Mode) bool {
		repeated := named[m.Name]
		named[m.Name] = true
		return repeated || !isProposable(m.Switch)
	})
	sortByMentions(o.repo, all)
	return all
}

// UnsetSwitches returns the arguments of the modes that consist of one flag which the pod does not set.
func (o *Operator) UnsetSwitches() (args []string) {
	for _, m := range o.Modes() {
		if len(m.Args) == 1 && len(m.Env) == 0 && !commandline.SetsFlag(o.Pod.Args, commandline.FlagName(m.Args[0])) {
			args = append(args, m.Args[0])
		}
	}
	return args
}

// sortByMentions puts the modes first that the most documents mention, because users are likely to run those.
func sortByMentions(repo *locations.Contents, all []Mode) {
	if len(all) < 2 {
		return
	}
	files := map[string]int{}
	repo.VisitDocuments(func(_ string, text []byte) {
		for _, m := range all {
			if bytes.Contains(text, []byte(m.Switch)) {
				files[m.Name]++
			}
		}
	})
	slices.SortStableFunc(all, func(a, b Mode) int { return cmp.Compare(files[b.Name], files[a.Name]) })
}

// setsGate reports whether an argument or a variable gives a feature gate a value.
func setsGate(args []string, env map[string]string, gate string) bool {
	return slices.ContainsFunc(slices.AppendSeq(slices.Clone(args), maps.Values(env)), func(text string) bool {
		return slices.ContainsFunc(strings.Split(strings.TrimPrefix(text, gatesFlag+"="), ","), func(pair string) bool {
			return strings.HasPrefix(strings.TrimSpace(pair), gate+"=")
		})
	})
}

// gatesWith returns the --feature-gates argument that turns a gate on. The argument repeats the gates that args
// set, because in some programs the last such argument replaces the earlier ones.
func gatesWith(args []string, gate string) string {
	var all []string
	for i, arg := range args {
		if value, joined := strings.CutPrefix(arg, gatesFlag+"="); joined {
			all = append(all, value)
		} else if arg == gatesFlag && i+1 < len(args) {
			all = append(all, args[i+1])
		}
	}
	pairs := strings.FieldsFunc(strings.Join(all, ","), func(r rune) bool { return r == ',' })
	return gatesFlag + "=" + strings.Join(append(pairs, gate+"=true"), ",")
}

// InMode returns a copy of the sample whose scenarios run the operator in a mode.
func (s *Sample) InMode(m *Mode) *Sample {
	other := *s
	other.Unstructured, other.Related, other.Foreign = *s.DeepCopy(), slices.Clone(s.Related), slices.Clone(s.Foreign)
	other.Mode, other.alternatives = m, nil
	return &other
}
