package discover

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Accompanying returns the objects that come with the sample.
func (s *Sample) Accompanying() []objects.RepositoryObject {
	return slices.Concat(s.Related, s.Foreign)
}

// Guessed returns the accompanying objects that have an Accompaniment.
func (s *Sample) Guessed() []objects.RepositoryObject {
	return slices.DeleteFunc(s.Accompanying(), func(o objects.RepositoryObject) bool { return o.Guess == nil })
}

// Replace puts an object in the place of the accompanying object with the same name. Like Add, Omit and Inherit, it
// does not change the lists that copies of the sample share.
func (s *Sample) Replace(o objects.RepositoryObject) {
	for _, list := range []*[]objects.RepositoryObject{&s.Related, &s.Foreign} {
		if i := slices.IndexFunc(*list, func(other objects.RepositoryObject) bool { return other.Ref() == o.Ref() }); i >= 0 {
			*list = slices.Clone(*list)
			(*list)[i] = o
		}
	}
}

// Omit removes the accompanying objects with a kind and a name, and keeps AddMissingReferences from adding one.
func (s *Sample) Omit(kind, name string) {
	is := func(o objects.RepositoryObject) bool { return o.GetKind() == kind && o.GetName() == name }
	s.Related, s.Foreign = slices.DeleteFunc(slices.Clone(s.Related), is), slices.DeleteFunc(slices.Clone(s.Foreign), is)
	s.Omitted = slices.Concat(s.Omitted, []engine.Ref{{Kind: kind, Name: name}})
}

// AddLabels gives the sample labels that it lacks in the repository.
func (s *Sample) AddLabels(labels map[string]string) {
	all := maps.Clone(labels)
	maps.Copy(all, s.AddedLabels)
	s.RepositoryObject, s.AddedLabels = s.WithLabels(labels), all
}

func (s *Sample) omits(o *objects.RepositoryObject) bool {
	return slices.Contains(s.Omitted, engine.Ref{Kind: o.GetKind(), Name: o.GetName()})
}

// Inherit gives the sample the guessed objects of another one, and reports whether any is new. The other sample is
// either one of its related objects, or its Base. An object that only the Base refers to is not inherited.
func (s *Sample) Inherit(from *Sample) (changed bool) {
	lacking := func(all []objects.RepositoryObject) []objects.RepositoryObject {
		return slices.DeleteFunc(slices.Clone(all), func(o objects.RepositoryObject) bool {
			return o.Guess == nil || s.Has(&o) || o.Ref() == s.Ref() || from == s.Base && from.RefersTo(o) && !s.RefersTo(o)
		})
	}
	related, foreign := lacking(from.Related), lacking(from.Foreign)
	s.Related, s.Foreign = slices.Concat(related, s.Related), slices.Concat(s.Foreign, foreign)
	return len(related)+len(foreign) > 0
}
