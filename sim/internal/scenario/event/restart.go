package event

import (
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Restart kills a process and starts it again with an empty cache.
type Restart struct {
	Process string
	// Args and Env, unless they are nil, replace those that the scenario has given the controller so far.
	Args *[]string          `json:",omitempty"`
	Env  *map[string]string `json:",omitempty"`
}

var _ = syntax.Add[Restart](Words, syntax.Word{
	Name: "restart",
	About: "Kills a process and starts it again with an empty cache. A controller that runs its own main function can get other arguments " +
		"or variables, as in restart: {process: operator, args: [--workers=1]}. Every later start of the process has them too.",
	Example: `at: 5s
restart: web-controller`,
})

// A configurableWorld is a World in which the pod of a controller can change. The simulator's World is one.
type configurableWorld interface {
	World
	// Reconfigure applies the arguments and variables of a restart to all later starts of its process.
	Reconfigure(*Restart)
}

// Fields implements syntax.Part.
func (e *Restart) Fields(r *syntax.Reader) syntax.Fields {
	const about = "the process of a controller or fake; fakes that hold the state of the nodes cannot restart"
	args := syntax.Optional(&e.Args, func(args *[]string) syntax.Field {
		f := r.Texts("args", "replaces the args of the entry under controllers, or of an earlier restart", "argument", args)
		f.Read = func(n *yaml.Node) { // arguments may repeat
			r.ReadList(n, "args", func(item *yaml.Node) { *args = append(*args, r.ReadText(item, "args").Text) })
		}
		return f
	})
	env := syntax.Optional(&e.Env, func(env *map[string]string) syntax.Field {
		return r.TextsByName("env", "replaces the env of the entry under controllers, or of an earlier restart", env)
	})
	return syntax.Fields{r.Mortal("restart", about, &e.Process).OrMapping(r.Mapping("restart", about, syntax.Mapping{
		What: "the restart", Fields: syntax.Fields{r.Mortal("process", "the process", &e.Process).Needed(), args, env},
	}))}
}

// Reconfigures reports whether the restart sets arguments or variables.
func (e *Restart) Reconfigures() bool { return e.Args != nil || e.Env != nil }

// Point implements Action.
func (e *Restart) Point(string) engine.Point { return engine.Point{Verb: "restart", Object: e.Process} }

// Do implements Action.
func (e *Restart) Do(world World) error {
	if e.Reconfigures() {
		w, err := extended[configurableWorld](world)
		if err != nil {
			return err
		}
		w.Reconfigure(e)
	}
	return world.Restart(e.Process)
}
