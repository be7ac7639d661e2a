package syntax

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/story/expr"
)

// A Catalog is what exists outside the file: names are checked against it.
type Catalog struct {
	Controllers map[string][]string // type -> variants
	Kinds       []expr.Kind
	Env         *expr.Env // compiles expressions about the kinds
	StandIns    []string
	// Cluster is what the one word "cluster" means among stand-ins.
	Cluster Cluster
	// Processes are the process names of stand-ins that are called otherwise
	// in given: "scheduler" runs as "kube-scheduler".
	Processes map[string]string
	// Brings are the stand-ins that come with one, by its name.
	Brings map[string][]string
	// Killable are the processes of stand-ins that can crash and start again.
	Killable []string
	Settings map[string]func(value string) error // key -> is the value right?
	// Usual are the settings of every scenario that does not say otherwise.
	Usual map[string]string
	// With is the catalog with the kinds of CustomResourceDefinitions in files and
	// folders; nil means that there is no way.
	With func(crds []string) (Catalog, error)
	// Expecting is the catalog with a kind that comes later; it may be nil, too.
	Expecting func(Later) (Catalog, error)
	// Renames translates the names of an earlier release.
	Renames Renames
}

// A Later is a custom kind that somebody defines while a story runs.
type Later struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string `yaml:"kind"`
	Plural     string `yaml:"plural"`  // empty for the usual one
	Cluster    bool   `yaml:"cluster"` // its objects have no namespace
}

// A Cluster is one that works by itself.
type Cluster struct {
	StandIns []string
	// Objects are what it has, unless a scenario brings its own of their kind.
	Objects []map[string]any
}

// Kind is the kind of a name; it is empty if there is none.
func (c *Catalog) Kind(name string) expr.Kind {
	if i := slices.IndexFunc(c.Kinds, func(k expr.Kind) bool { return k.Name == name }); i >= 0 {
		return c.Kinds[i]
	}
	return expr.Kind{}
}

// kindNames are ways to name each kind.
func (c *Catalog) kindNames() []string {
	var all []string
	for _, k := range c.Kinds {
		all = append(append(all, k.Name, k.Full()), k.Names...)
		for _, v := range k.Served {
			for _, name := range k.Names {
				all = append(all, strings.TrimSuffix(name+"."+v.Group, "."))
			}
		}
	}
	return all
}

// objectKinds are the kinds by the names that objects have for them.
func (c *Catalog) objectKinds() []string {
	var all []string
	for _, k := range c.Kinds {
		all = append(all, k.Kind)
	}
	return all
}

// Variants are those of all types of controllers.
func (c *Catalog) Variants() []string {
	var all []string
	for _, variants := range c.Controllers {
		all = append(all, variants...)
	}
	return all
}
