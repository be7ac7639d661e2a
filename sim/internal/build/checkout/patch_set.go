package checkout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// The names of two patch sets, and the name prefixes of the others.
const (
	All     = "all"
	None    = "none"
	without = "without-"
	only    = "only-"
)

// Kinds of patch sets, in the order in which they are built.
const (
	EachAlone = "each-alone" // each patch by itself: a set only-X for every patch X
	EachOut   = "each-out"   // all patches but one: a set without-X for every patch X
)

// Kinds returns all kinds of patch sets.
func Kinds() []string { return []string{None, EachAlone, EachOut, All} }

// A Set is a subset of a patch series. It is one variant of the controller.
type Set struct {
	Name string
	has  []bool // whether the set includes each patch, in series order
}

// Sets lists the sets of the given kinds, in the order of Kinds. Sets with the
// same patches are listed once.
func Sets(patches []Patch, kinds []string) ([]Set, error) {
	for _, k := range kinds {
		if !slices.Contains(Kinds(), k) {
			return nil, nearest.Unknown("--variants: unknown kind of patch set", k, Kinds())
		}
	}
	var all []Set
	add := func(name string) {
		s, err := parseSet(patches, name)
		if err == nil && !slices.ContainsFunc(all, s.same) {
			all = append(all, s)
		}
	}
	for _, k := range Kinds() {
		if !slices.Contains(kinds, k) {
			continue
		}
		switch k {
		case EachAlone:
			for _, p := range patches {
				add(only + p.Name)
			}
		case EachOut:
			for _, p := range patches {
				add(without + p.Name)
			}
		default:
			add(k)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("--variants: these kinds select no patch set of this series: use some of %s", strings.Join(Kinds(), ", "))
	}
	return all, nil
}

// parseSet returns the set with the given name.
func parseSet(patches []Patch, name string) (Set, error) {
	s := Set{Name: name, has: make([]bool, len(patches))}
	rest, inverse := strings.CutPrefix(name, without)
	patch, alone := strings.CutPrefix(name, only)
	if inverse {
		patch = rest
	}
	switch {
	case name == All || name == None:
		for i := range s.has {
			s.has[i] = name == All
		}
		return s, nil
	case inverse || alone:
		for i, p := range patches {
			s.has[i] = (p.Name == patch) == alone
		}
		if slices.ContainsFunc(patches, func(p Patch) bool { return p.Name == patch }) {
			return s, nil
		}
	}
	valid := []string{All, None}
	for _, p := range patches {
		valid = append(valid, only+p.Name, without+p.Name)
	}
	return s, nearest.Unknown("unknown patch set", name, valid)
}

func (s Set) same(o Set) bool { return slices.Equal(s.has, o.has) }

// patches returns the set's patches, in series order.
func (s Set) patches(series []Patch) []Patch {
	var all []Patch
	for i, p := range series {
		if s.has[i] {
			all = append(all, p)
		}
	}
	return all
}

// exceeds reports whether the set has all patches of another, and more.
func (s Set) exceeds(other Set) bool {
	for i, has := range other.has {
		if has && !s.has[i] {
			return false
		}
	}
	return !s.same(other)
}
