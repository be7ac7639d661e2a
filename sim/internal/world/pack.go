package world

import (
	"context"
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A Pack is everything that one product adds to the simulation.
type Pack struct {
	Name string
	// Kinds are those of its CustomResourceDefinitions, and the tables of its Systems.
	Kinds []apiserver.Resource
	// Funcs are the names of kinds in expressions, by the key of the kind, where they
	// are not the kind in lower case.
	Funcs map[string]string
	// StandIns play the parts of the product that are not under test.
	StandIns []standin.Definition
	Systems  []System
	// Controllers are the programs that stories can run.
	Controllers []Subject
	// Bindings are complete bindings of the product's own controllers, by name: they run
	// the controller of a user's checkout.
	Bindings map[string]string
	// Library is the stories that come with the program. Only one pack has it.
	Library story.Library
	// Protects says why the product refuses the eviction of a pod, or "": it may be nil.
	Protects func(state State, pod map[string]any) (reason string)
	// Refuses says why the product's webhooks refuse an object that the user applies, or "": it may be nil.
	Refuses func(state State, object map[string]any) (reason string)
}

// A System is something else than Kubernetes that controllers call: a database, a
// cloud. What it knows is kept as objects of internal kinds, so that stories can
// load, read and change it.
type System struct {
	Name string
	// Call answers an operation with JSON; a write answers nothing.
	Call func(api standin.API, op string, args []string) ([]byte, error)
	// IsRead says that a client answers the operation from its own memory, so that
	// the call takes no time.
	IsRead func(op string) bool
}

// A Subject is a controller that stories can run.
type Subject struct {
	// Type is its name in stories.
	Type string
	// Variants are the sets of patches that it knows, the unpatched one first.
	Variants []string
	// About says in a few words what each variant is.
	About map[string]string
	// Skeleton is what a new scenario of it begins with; nil for one of Kubernetes' own kinds.
	Skeleton *Skeleton
	// Run is one process of the controller; it ends with ctx.
	Run func(ctx context.Context, env *lockstep.Env, variant string) error
}

// A Skeleton is the smallest story of a controller: one thing happens, and is seen.
type Skeleton struct {
	Process  string // what the controller is called in stories
	Fixtures []string
	Event    string // lines of YAML: a word of the timeline
	Seen     string // an expression that is true soon after it
}

// validate finds what two packs both have, and what is missing in one.
func validate(packs []Pack) error {
	owners := map[string]string{} // pack by "kind Pod" and the like
	var problems []error
	for _, p := range packs {
		for _, name := range p.names() {
			if other, taken := owners[name]; taken {
				problems = append(problems, fmt.Errorf("the packs %s and %s both have the %s", other, p.Name, name))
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

// names are all that only one pack may have.
func (p *Pack) names() []string {
	all := []string{"name " + p.Name}
	if p.Library != (story.Library{}) {
		all = append(all, "library")
	}
	for _, r := range p.Kinds {
		all = append(all, "kind "+keyOf(r), "function "+p.funcOf(r)+" in expressions")
	}
	for _, d := range p.StandIns {
		all = append(all, "stand-in "+d.Name, "process "+d.Process)
		for _, s := range d.Settings {
			all = append(all, "setting "+s.Key)
		}
	}
	for _, s := range p.Systems {
		all = append(all, "system "+s.Name)
	}
	for _, c := range p.Controllers {
		all = append(all, "type of controller "+c.Type)
	}
	return all
}
