package world

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/story"
)

// With returns a simulator that also has the CRDs in the given files and directories, which it
// searches recursively. A CRD replaces a pack's definition of the same kind.
func (s *Simulator) With(crds ...string) (*Simulator, error) {
	if len(crds) == 0 && s.without == nil {
		return s, nil
	}
	defined, err := crd.Load(crds...)
	if err != nil {
		return nil, err
	}
	more := cmp.Or(s.without, s).clone()
	more.crds, more.real = append(more.crds, crds...), s.real
	for _, r := range defined {
		more.define(r)
	}
	return more.build()
}

// ByDefault is like With, but the CRDs apply only to scenarios that name none themselves. Call it
// after Usually.
func (s *Simulator) ByDefault(crds ...string) (*Simulator, error) {
	more, err := s.With(crds...)
	if err == nil && more != s {
		more.without = s
	}
	return more, err
}

// Usually returns a simulator with default settings, stubs and pod behaviour. Those that a scenario
// defines itself take precedence.
func (s *Simulator) Usually(settings map[string]string, around story.Around) (*Simulator, error) {
	more := s.clone()
	more.defaults, more.around = settings, around
	return more.build()
}

// clone copies the simulator's inputs. The caller modifies the copy and then calls build.
func (s *Simulator) clone() *Simulator {
	return &Simulator{packs: slices.Clone(s.packs), custom: slices.Clone(s.custom), crds: slices.Clone(s.crds), without: s.without, defaults: s.defaults, around: s.around, real: s.real}
}

// CRDs returns the files and directories from which the simulator loaded CRDs.
func (s *Simulator) CRDs() []string { return s.crds }

// NamedCRDs is like CRDs, but leaves out those added by ByDefault. A path that both the project and the
// scenario name is listed once.
func (s *Simulator) NamedCRDs() (paths []string) {
	for _, path := range cmp.Or(s.without, s).crds {
		if !slices.ContainsFunc(paths, func(other string) bool { return SeenFrom(".", other) == SeenFrom(".", path) }) {
			paths = append(paths, path)
		}
	}
	return paths
}

// cachedWith returns a memoized With, because most scenarios in a directory use the same CRDs.
func (s *Simulator) cachedWith() func(crds []string) (*Simulator, error) {
	known := map[string]*Simulator{}
	return func(crds []string) (*Simulator, error) {
		if crds == nil {
			return s, nil
		}
		id := strings.Join(crds, "\x00")
		if m, ok := known[id]; ok {
			return m, nil
		}
		m, err := s.With(crds...)
		if err == nil {
			known[id] = m
		}
		return m, err
	}
}

// catalogFunc adapts a function that extends a simulator into one that returns the extended
// catalog.
func catalogFunc[T any](with func(T) (*Simulator, error)) func(T) (story.Catalog, error) {
	return func(more T) (story.Catalog, error) {
		m, err := with(more)
		if err != nil {
			return story.Catalog{}, err
		}
		return m.catalog, nil
	}
}

// define adds a kind, or replaces its existing definition.
func (s *Simulator) define(r apiserver.Resource) {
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
func (s *Simulator) kinds() []apiserver.Resource {
	all := slices.Clone(s.custom)
	for _, p := range s.packs {
		all = append(all, p.Kinds...)
	}
	return all
}
