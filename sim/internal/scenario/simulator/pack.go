package simulator

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Pack is everything that one product adds to the simulation.
type Pack struct {
	Name string
	// Kinds are the product's custom resources, and the internal kinds in which its Systems store
	// their state.
	Kinds []apiserver.Resource
	// Funcs overrides the name of a kind's CEL function, by the key of the kind. The default is the
	// kind in lower case.
	Funcs map[string]string
	// Actions are the subresources that the product serves through an aggregated API.
	Actions []apiserver.ActionResource
	// Fakes are fakes of the product's components that are not under test.
	Fakes []fakekit.Definition
	// Agents names the Fakes that "fakes: cluster" includes where the real product is installed, which is where
	// CRDs define its internal kinds.
	Agents  []string
	Systems []System
	// Controllers are the programs that scenarios can run.
	Controllers []run.RunnableController
	// Bindings holds, by name, the source of the test files that run the product's real controllers
	// from a user's source tree.
	Bindings map[string]string
	// Library holds the built-in scenarios. At most one pack may set it.
	Library scenario.Library
	// Protects returns the reason why the product denies the eviction of a pod, or "" to allow it.
	// It may be nil.
	Protects func(state State, pod map[string]any) (reason string)
	// AfterDenial makes the writes of the product's webhook after Protects has denied an eviction that is no dry run.
	// It may be nil.
	AfterDenial func(api fakekit.API, state State, pod map[string]any) error
	// Refuses returns the reason why the product's webhooks reject an object that the user applies or patches,
	// or "" to allow it. It may be nil.
	Refuses func(state State, object map[string]any) (reason string)
	// NeedsTokens reports whether pods need their token volume in a scenario that runs the named fakes. It may be nil.
	NeedsTokens func(fakes []string) bool
}

// A System is an external dependency that controllers call, such as a database or a cloud API. It
// stores its state as objects of internal kinds, so that scenarios can load, read and change it.
type System struct {
	Name string
	// Call executes an operation. A read returns JSON, and a write returns no data.
	Call func(api fakekit.API, op string, args []string) ([]byte, error)
	// Start, if set, returns the function that takes the place of Call for one run. It is for a system with further
	// state, which scenarios do not see.
	Start func(api fakekit.API) func(op string, args []string) ([]byte, error)
	// IsRead reports whether a real client answers the operation from its local cache. Such a call
	// takes no virtual time.
	IsRead func(op string) bool
}

// installedAgents returns the Agents of the packs whose product is installed.
func installedAgents(packs []Pack) (names []string) {
	for _, p := range packs {
		if slices.ContainsFunc(p.Kinds, func(r apiserver.Resource) bool { return r.Internal && r.Definition != nil }) {
			names = append(names, p.Agents...)
		}
	}
	return names
}

// validate reports names that two packs both define, and kinds that lack a schema.
func validate(packs []Pack) error {
	owners := map[string]string{} // maps a name such as "kind Pod" to its pack
	var problems []error
	for _, p := range packs {
		for _, name := range p.names() {
			if other, taken := owners[name]; taken {
				problems = append(problems, fmt.Errorf("the packs %s and %s both define the %s", other, p.Name, name))
			}
			owners[name] = p.Name
		}
		for _, r := range p.Kinds {
			if r.New == nil && r.Rules == nil && !r.Internal {
				problems = append(problems, fmt.Errorf("the kind %s of the pack %s has neither a schema nor a Go type", keyOf(r), p.Name))
			}
		}
	}
	return errors.Join(problems...)
}

// names returns everything that the pack defines and that must be unique across packs.
func (p *Pack) names() []string {
	all := []string{"name " + p.Name}
	if p.Library != (scenario.Library{}) {
		all = append(all, "library")
	}
	for _, r := range p.Kinds {
		all = append(all, "kind "+keyOf(r), "function "+p.funcOf(r)+" in expressions")
	}
	for _, d := range p.Fakes {
		all = append(all, "fake "+d.Name, "process "+d.Process)
		for _, s := range d.Settings {
			all = append(all, "setting "+s.Key)
		}
	}
	for _, s := range p.Systems {
		all = append(all, "system "+s.Name)
	}
	for _, c := range p.Controllers {
		all = append(all, "controller type "+c.Type)
	}
	return all
}
