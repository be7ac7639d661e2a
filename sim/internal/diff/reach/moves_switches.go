package reach

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
)

// switches proposes the feature gates, flags and variables that the code names.
func (p *proposer) switches(modes []discover.Mode, flags []gocode.Flag) {
	add := func(weight float64, m discover.Mode) {
		if weight == 0 || p.from.mode != nil && p.from.mode.Switch == m.Switch {
			return
		}
		next := p.from
		m.Name = cmp.Or(m.Name, strings.Join(state.Words(m.Switch), "-"))
		next.mode = combined(next.mode, m)
		p.addPlan((pointsForClue+2)*weight, "switch "+m.Switch, next)
	}
	for _, m := range modes {
		add(p.ofSwitch(m.Switch), m)
	}
	for _, f := range flags {
		for i, arg := range p.argumentsFor(f) {
			weight := p.ofSwitch(f.Name)
			if f.Type != "Bool" || i > 0 {
				weight *= inherited
			}
			add(weight, discover.Mode{Switch: f.Name, Args: []string{arg}})
		}
	}
	for _, name := range p.Variables.Sorted() {
		for _, value := range append(p.constants(), "true") {
			add(0.9*p.Variables[name], discover.Mode{Switch: name, Env: map[string]string{name: value}})
		}
	}
}

// ofSwitch returns how closely the code depends on a switch. A library may bind --enable-tls to the field EnableTLS unseen, but a
// single word is more likely a coincidence.
func (p *proposer) ofSwitch(name string) float64 {
	weight := max(p.Flags[name], p.Variables[name], p.Texts[name])
	if len(state.Words(name)) > 1 {
		weight = max(weight, 0.9*p.Names[strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(name))])
	}
	return weight
}

func (p *proposer) argumentsFor(f gocode.Flag) (all []string) {
	var endings []string
	switch {
	case p.ofSwitch(f.Name) == 0:
	case f.Type == "Bool" && f.Zero:
		endings = []string{"", "=false"} // the installation may set it
	case f.Type == "Bool":
		endings = []string{"=false", ""}
	case f.Type == "Int":
		endings = []string{"=2"}
	case f.Type == "Duration":
		endings = []string{"=1m"}
	default:
		for _, text := range p.constants() {
			endings = append(endings, "="+text)
		}
	}
	for _, ending := range endings {
		all = append(all, "--"+f.Name+ending)
	}
	return all
}

// combined returns the mode that has the arguments and variables of two. first may be nil.
func combined(first *discover.Mode, second discover.Mode) *discover.Mode {
	if first != nil {
		env := map[string]string{}
		maps.Copy(env, first.Env)
		maps.Copy(env, second.Env)
		second.Args, second.Env = slices.Concat(first.Args, second.Args), env
	}
	return &second
}
