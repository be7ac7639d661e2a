package simulator

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// realNeighbours are the checkouts of other products whose programs the scenarios may run.
type realNeighbours struct {
	setups  []run.NeighbourSetup
	rewrite func(scenario.Source) scenario.Source
	// before holds the packs and custom kinds of the simulator without those of the neighbours, or nil.
	before *simulator
}

// WithNeighbours implements run.Simulator.
func (s *simulator) WithNeighbours(all []run.NeighbourSetup, rewrite func(scenario.Source) scenario.Source) (*run.Simulator, error) {
	more := s.clone()
	more.neighbours = realNeighbours{setups: all, rewrite: rewrite}
	if s.without != nil {
		more.without = s.without.clone()
		more.without.neighbours = more.neighbours
		if _, err := more.without.build(); err != nil {
			return nil, err
		}
	}
	return publicOf(more.build())
}

// defineNeighbourKinds adds the kinds of the neighbours after all others. A kind that two groups have, such as Snapshot, then
// keeps the meaning that it has in a scenario without the neighbours.
func (s *simulator) defineNeighbourKinds() {
	if len(s.neighbours.setups) == 0 {
		return
	}
	s.neighbours.before = &simulator{packs: slices.Clone(s.packs), custom: slices.Clone(s.custom)}
	for _, n := range s.neighbours.setups {
		for _, r := range n.Kinds {
			s.define(r)
		}
	}
	for _, n := range s.neighbours.setups {
		for _, r := range n.Placeholders {
			if !slices.ContainsFunc(s.kinds(), func(o apiserver.Resource) bool { return o.Group == r.Group && o.Kind == r.Kind }) {
				s.define(r)
			}
		}
	}
}

// rewritten returns the sources from which scenarios are loaded.
func (n *realNeighbours) rewritten(sources []scenario.Source) []scenario.Source {
	if n.rewrite == nil {
		return sources
	}
	var all []scenario.Source
	for _, source := range sources {
		all = append(all, n.rewrite(source))
	}
	return all
}

// addRealNeighbours installs the objects of the neighbours that the scenario runs, and gives their processes a latency.
func (s *compiled) addRealNeighbours() {
	for _, n := range s.sim.neighbours.setups {
		processes := s.processesOf(n.Tree)
		if len(processes) > 0 {
			s.installed = append(s.installed, missingObjects(&n, slices.Concat(s.installed, s.Given.Objects))...)
			s.inheritSettings(n.Plays, processes...)
		}
	}
}

// missingObjects returns the objects of a neighbour, without the singletons of which the cluster has another.
func missingObjects(n *run.NeighbourSetup, present []scenario.Object) []scenario.Object {
	return slices.DeleteFunc(slices.Clone(n.Objects), func(o scenario.Object) bool {
		kind, _ := o.Content["kind"].(string)
		return slices.Contains(n.Singletons, kind) && slices.ContainsFunc(present, func(other scenario.Object) bool { return other.Content["kind"] == kind })
	})
}

func (s *compiled) processesOf(tree string) (names []string) {
	for _, c := range s.Controllers {
		if c.Tree == tree {
			names = append(names, c.Name)
		}
	}
	return names
}

// HasRealNeighbour implements run.Compiled.
func (s *compiled) HasRealNeighbour() bool {
	return slices.ContainsFunc(s.sim.neighbours.setups, func(n run.NeighbourSetup) bool { return len(s.processesOf(n.Tree)) > 0 })
}
