package simulator

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// With implements the method of run.Simulator.
func (s *simulator) With(crds ...string) (*run.Simulator, error) {
	return publicOf(s.withCRDs(crds))
}

func (s *simulator) withCRDs(crds []string) (*simulator, error) {
	if len(crds) == 0 && s.without == nil {
		return s, nil
	}
	defined, err := crd.Load(crds...)
	if err != nil {
		return nil, err
	}
	more := cmp.Or(s.without, s).clone()
	more.crds, more.real, more.setups = append(more.crds, crds...), s.real, s.setups
	more.installed = s.installed
	for _, r := range defined {
		more.define(r)
	}
	return more.build()
}

// ByDefault implements the method of run.Simulator.
func (s *simulator) ByDefault(crds ...string) (*run.Simulator, error) {
	more, err := s.withCRDs(crds)
	if err == nil && more != s {
		more.without = s
	}
	return publicOf(more, err)
}

// Usually implements the method of run.Simulator.
func (s *simulator) Usually(settings map[string]string, around scenario.Around) (*run.Simulator, error) {
	more := s.clone()
	more.defaults, more.around = settings, around
	return publicOf(more.build())
}

// WithSetups implements run.Simulator.
func (s *simulator) WithSetups(dir string) *run.Simulator {
	more := *s
	more.public, more.setups, more.catalog.Setups = run.NewSimulator(&more), dir, dir
	return more.public
}

// WithInstallations implements run.Simulator.
func (s *simulator) WithInstallations(of func(tree string) syntax.Installation) *run.Simulator {
	more := *s
	more.public = run.NewSimulator(&more)
	more.installed = of
	more.catalog.Installed = of
	return more.public
}

// clone copies the simulator's inputs. The caller modifies the copy and then calls build.
func (s *simulator) clone() *simulator {
	kinds := cmp.Or(s.neighbours.before, s) // build adds those of the neighbours again
	return &simulator{
		packs: slices.Clone(kinds.packs), custom: slices.Clone(kinds.custom), crds: slices.Clone(s.crds), neighbours: s.neighbours,
		without: s.without, defaults: s.defaults, around: s.around, real: s.real, setups: s.setups, installed: s.installed,
	}
}

// CRDs implements the method of run.Simulator.
func (s *simulator) CRDs() []string { return s.crds }

// NamedCRDs implements the method of run.Simulator.
func (s *simulator) NamedCRDs() (paths []string) {
	for _, path := range cmp.Or(s.without, s).crds {
		if !slices.ContainsFunc(paths, func(other string) bool { return run.SeenFrom(".", other) == run.SeenFrom(".", path) }) {
			paths = append(paths, path)
		}
	}
	return paths
}

// cachedWith returns a memoized withCRDs, because most scenarios in a directory use the same CRDs.
func (s *simulator) cachedWith() func(crds []string) (*simulator, error) {
	known := map[string]*simulator{}
	return func(crds []string) (*simulator, error) {
		if crds == nil {
			return s, nil
		}
		id := strings.Join(crds, "\x00")
		if m, ok := known[id]; ok {
			return m, nil
		}
		m, err := s.withCRDs(crds)
		if err == nil {
			known[id] = m
		}
		return m, err
	}
}

// catalogFunc adapts a function that extends a simulator into one that returns the extended
// catalog.
func catalogFunc[T any](with func(T) (*simulator, error)) func(T) (scenario.Catalog, error) {
	return func(more T) (scenario.Catalog, error) {
		m, err := with(more)
		if err != nil {
			return scenario.Catalog{}, err
		}
		return m.catalog, nil
	}
}

// define adds a kind, or replaces its existing definition.
func (s *simulator) define(r apiserver.Resource) {
	same := func(o apiserver.Resource) bool { return o.Group == r.Group && o.Kind == r.Kind }
	for i, p := range s.packs {
		if at := slices.IndexFunc(p.Kinds, same); at >= 0 {
			r.New, r.Key = p.Kinds[at].New, p.Kinds[at].Key
			s.packs[i].Kinds = slices.Clone(p.Kinds)
			s.packs[i].Kinds[at] = r
			return
		}
	}
	if at := slices.IndexFunc(s.custom, same); at >= 0 {
		r.Key = s.custom[at].Key
		s.custom[at] = r
		return
	}
	r.Key = r.Kind
	for _, o := range s.kinds() {
		if o.Kind == r.Kind || keyOf(o) == r.Kind {
			r.Key = r.Kind + "." + r.Group
		}
	}
	s.custom = append(s.custom, r)
}

// kinds returns the custom kinds and those of the packs.
func (s *simulator) kinds() []apiserver.Resource {
	all := slices.Clone(s.custom)
	for _, p := range s.packs {
		all = append(all, p.Kinds...)
	}
	return all
}
