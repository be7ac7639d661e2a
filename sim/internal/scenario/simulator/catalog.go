package simulator

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func (s *simulator) newCatalog() scenario.Catalog {
	c := scenario.Catalog{
		With:        catalogFunc(s.withCRDs),
		Expecting:   catalogFunc(func(k syntax.Later) (*simulator, error) { return s.withLaterKinds(k) }),
		Usual:       s.defaults,
		Controllers: map[string][]string{run.TypeTree: nil},
		Settings:    map[string]func(string) error{},
		Processes:   map[string]string{},
		Brings:      map[string][]string{},
		Defaults:    map[string][]map[string]any{},
	}
	free := s.unambiguousFuncs()
	for i, p := range s.packs {
		for _, subject := range p.Controllers {
			c.Controllers[subject.Type] = subject.Variants
		}
		for _, r := range p.Kinds {
			k := kindOf(r, p.funcOf(r), free[keyOf(r)])
			k.Standard = i == 0
			c.Kinds = append(c.Kinds, k)
		}
	}
	for _, r := range s.custom {
		c.Kinds = append(c.Kinds, kindOf(r, free[r.Key], ""))
	}
	slices.SortFunc(c.Kinds, func(a, b scenario.Kind) int { return cmp.Compare(a.Name, b.Name) })
	for _, d := range s.fakes {
		c.Fakes = append(c.Fakes, d.Name)
		c.Processes[d.Name], c.Brings[d.Name] = d.Process, d.Brings
		c.Defaults[d.Name] = d.Defaults
		if d.Crashes() {
			c.Killable = append(c.Killable, d.Process)
		}
	}
	slices.Sort(c.Fakes)
	c.Cluster.Fakes, c.Cluster.Objects = cluster.Working()
	c.Cluster.Fakes = slices.Concat(c.Cluster.Fakes, installedAgents(s.packs))
	for _, setting := range s.Settings() {
		c.Settings[setting.Key] = setting.Check
	}
	return c
}

// kindOf converts a resource to a catalog entry, with the name of its CEL function and an optional
// alias.
func kindOf(r apiserver.Resource, function, alias string) scenario.Kind {
	k := scenario.Kind{Name: keyOf(r), Kind: r.Kind, Namespaced: r.Namespaced, Func: function}
	if alias != function {
		k.Alias = alias
	}
	for _, name := range append([]string{strings.ToLower(r.Kind), r.Plural, r.Singular}, r.ShortNames...) {
		if name != "" && !slices.Contains(k.Names, name) {
			k.Names = append(k.Names, name)
		}
	}
	k.Served = []schema.GroupVersion{{Group: r.Group, Version: r.Version}}
	for _, v := range r.Views {
		k.Served = append(k.Served, schema.GroupVersion{Group: v.Group, Version: v.Version})
	}
	return k
}

func keyOf(r apiserver.Resource) string { return cmp.Or(r.Key, r.Kind) }

func (p *Pack) funcOf(r apiserver.Resource) string {
	return cmp.Or(p.Funcs[keyOf(r)], strings.ToLower(r.Kind))
}

// unambiguousFuncs maps each kind's key to its lower-case name, if no other kind or CEL function
// uses that name or its plural.
func (s *simulator) unambiguousFuncs() map[string]string {
	claimed := map[string]int{}
	claim := func(name string) {
		claimed[name]++
		claimed[expr.Plural(name)]++
	}
	for _, p := range s.packs {
		for _, name := range p.Funcs {
			claim(name)
		}
	}
	all := s.kinds()
	for _, r := range all {
		claim(strings.ToLower(r.Kind))
	}
	free := map[string]string{}
	for _, r := range all {
		name := strings.ToLower(r.Kind)
		if claimed[name] == 1 && claimed[expr.Plural(name)] == 1 && expr.IsFree(name) {
			free[keyOf(r)] = name
		}
	}
	return free
}
