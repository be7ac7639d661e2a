package syntax

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// A Catalog lists what a scenario can refer to. The loader checks names against it.
type Catalog struct {
	Controllers map[string][]string // maps each controller type to its variants
	Kinds       []expr.Kind
	Env         *expr.Env // compiles expressions over Kinds
	Fakes       []string
	// Cluster is what the shorthand "cluster" expands to in a scenario's list of simulated
	// components (given.fakes).
	Cluster Cluster
	// Processes maps the name of a simulated component to its process name, where they differ:
	// "scheduler" runs as "kube-scheduler".
	Processes map[string]string
	// Brings maps a simulated component to the other components that it requires.
	Brings map[string][]string
	// Defaults maps a simulated component to the default objects that it needs, as in Cluster.
	Defaults map[string][]map[string]any
	// Killable lists the processes of simulated components that can crash and restart.
	Killable []string
	Settings map[string]func(value string) error // the validator for each key
	// Usual holds the settings that apply unless a scenario overrides them.
	Usual map[string]string
	// With returns a catalog that also has the kinds of the CRDs in the given files and
	// directories. It is nil if CRDs are not supported.
	With func(crds []string) (Catalog, error)
	// Expecting returns a catalog that also has a kind whose CRD is created during the run. It may
	// be nil.
	Expecting func(Later) (Catalog, error)
	// Setups is the folder in which a command has prepared the operator for given.operator, or "".
	Setups string
	// Installed returns what a pack installs for the program of a source tree. The name "" means the tree under test.
	// It may be nil.
	Installed func(tree string) Installation
	// Renames translates the names of an earlier release.
	Renames migrate.Renames
}

// A Later is a custom kind whose CRD is created during the run.
type Later struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string `yaml:"kind"`
	Plural     string `yaml:"plural"`        // empty for the regular plural
	Cluster    bool   `yaml:"clusterScoped"` // the kind is cluster-scoped
}

// A Cluster lists the simulated components and default objects of a working cluster.
type Cluster struct {
	Fakes []string
	// Objects are default objects. A scenario that has objects of the same kind replaces them.
	Objects []map[string]any
}

// An Installation is what the program of a product needs in every scenario.
type Installation struct {
	// Product is the name by which users know the program.
	Product string
	// Objects are added to the initial objects, except for those of which the scenario has its own version.
	Objects []map[string]any
	// Replaceable lists the kinds of which one object of the scenario replaces all of Objects.
	Replaceable []string
	// Fakes are added to those of Cluster.
	Fakes []string
}

// Kind returns the kind with the given name, or the zero Kind.
func (c *Catalog) Kind(name string) expr.Kind {
	if i := slices.IndexFunc(c.Kinds, func(k expr.Kind) bool { return k.Name == name }); i >= 0 {
		return c.Kinds[i]
	}
	return expr.Kind{}
}

// kindNames returns all accepted spellings of all kinds.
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

// objectKinds returns the values allowed in an object's kind field.
func (c *Catalog) objectKinds() []string {
	var all []string
	for _, k := range c.Kinds {
		all = append(all, k.Kind)
	}
	return all
}

// Variants returns the variants of all controller types.
func (c *Catalog) Variants() []string {
	var all []string
	for _, variants := range c.Controllers {
		all = append(all, variants...)
	}
	return all
}
