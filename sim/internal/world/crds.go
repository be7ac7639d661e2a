package world

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/story"
)

// With is the simulator with the kinds of CustomResourceDefinitions in files, and in
// folders and those below them. One that a pack has too takes the place of the pack's.
func (s *Simulator) With(crds ...string) (*Simulator, error) {
	if len(crds) == 0 && s.without == nil {
		return s, nil
	}
	defined, err := crd.Load(crds...)
	if err != nil {
		return nil, err
	}
	more := cmp.Or(s.without, s).draft()
	more.crds, more.real = append(more.crds, crds...), s.real
	for _, r := range defined {
		more.define(r)
	}
	return more.ready()
}

// ByDefault is With for the stories that say nothing of definitions. It comes after Usually.
func (s *Simulator) ByDefault(crds ...string) (*Simulator, error) {
	more, err := s.With(crds...)
	if err == nil && more != s {
		more.without = s
	}
	return more, err
}

// Usually is the simulator whose stories have these settings and surroundings, unless they say
// otherwise.
func (s *Simulator) Usually(settings map[string]string, around story.Around) (*Simulator, error) {
	more := s.draft()
	more.usual, more.around = settings, around
	return more.ready()
}

// draft is a copy of what a simulator is made of, to be changed and made ready.
func (s *Simulator) draft() *Simulator {
	return &Simulator{packs: slices.Clone(s.packs), custom: slices.Clone(s.custom), crds: slices.Clone(s.crds), without: s.without, usual: s.usual, around: s.around, real: s.real}
}

// CRDs are the files and folders that the simulator has kinds of.
func (s *Simulator) CRDs() []string { return s.crds }

// NamedCRDs are those of them that are not there by default.
func (s *Simulator) NamedCRDs() []string { return cmp.Or(s.without, s).crds }

// remembering is With for many stories, of which most have the same definitions.
func (s *Simulator) remembering() func(crds []string) (*Simulator, error) {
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

// extending gives the loader what it has to know of more kinds.
func extending[T any](with func(T) (*Simulator, error)) func(T) (story.Catalog, error) {
	return func(more T) (story.Catalog, error) {
		m, err := with(more)
		if err != nil {
			return story.Catalog{}, err
		}
		return m.catalog, nil
	}
}

// define adds a kind, or replaces what is known of it.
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

// kinds are those of the packs and the custom ones.
func (s *Simulator) kinds() []apiserver.Resource {
	all := slices.Clone(s.custom)
	for _, p := range s.packs {
		all = append(all, p.Kinds...)
	}
	return all
}
