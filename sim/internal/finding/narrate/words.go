package narrate

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// operatorProcess is the name that generated scenarios and those of packs give to the program under test.
const operatorProcess = "operator"

// actor names a process of a scenario in a sentence. The operator has the name of its product, if a pack knows that.
func actor(sc *run.LoadedScenario, process string) string {
	for _, c := range sc.Controllers {
		if process == operatorProcess && c.Name == process && c.Product != "" {
			return c.Product
		}
	}
	if process == operatorProcess || process == engine.User {
		return "the " + process
	}
	return process
}

// nameOf names an object without its namespace: "Job sample-4".
func nameOf(ref engine.Ref) string {
	return strings.TrimSpace(state.BareKind(ref.Kind) + " " + ref.Name)
}

// withArticle returns "a Pod" or "an Ingress".
func withArticle(noun string) string {
	if noun != "" && strings.ContainsRune("AEIO", rune(noun[0])) {
		return "an " + noun
	}
	return "a " + noun
}

// capitalized starts a title with a capital, unless it starts with a name, which keeps its spelling.
func capitalized(title string) string {
	switch first, _, _ := strings.Cut(title, " "); first {
	case "a", "the", "only", "goroutines":
		return strings.ToUpper(title[:1]) + title[1:]
	}
	return title
}

// span formats a duration in one unit: "5 ms", "20 s", "10 min".
func span(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%g ms", float64(d)/float64(time.Millisecond))
	case d >= time.Minute && d%time.Minute == 0:
		return fmt.Sprintf("%g min", d.Minutes())
	}
	return fmt.Sprintf("%g s", d.Seconds())
}

var gerunds = map[string]string{
	"get": "reading", "list": "listing", "watch": "watching", "create": "creating", "update": "updating", "patch": "patching",
	"delete": "deleting", "deletecollection": "deleting",
}

// action describes a step as the subject of a sentence: "creating Job sample-4".
func action(sc *run.LoadedScenario, s *engine.Step) string {
	p := s.Point
	switch gerund := gerunds[p.Verb]; {
	case p.Verb == engine.VerbDeliver:
		return "the event for " + news(p)
	case p.Verb == engine.VerbCall:
		return "the call " + strings.Join(strings.Fields(p.Detail+" "+p.Kind+" "+p.Object), " ")
	case p.Verb == engine.VerbStart:
		return actor(sc, p.Process)
	case gerund == "":
		return "the step \"" + p.Action() + "\" of " + actor(sc, p.Process)
	case p.Detail != "" && p.Verb != "list" && p.Verb != "watch":
		return gerund + " the " + p.Detail + " of " + target(s)
	default:
		return gerund + " " + target(s)
	}
}

// target names what a request is about.
func target(s *engine.Step) string {
	p := s.Point
	switch {
	case p.Verb == "list" || p.Verb == "watch" || p.Verb == "deletecollection":
		return "the " + state.BareKind(p.Kind) + " objects"
	case p.Verb != "create" || strings.Contains(p.Object, "/"):
	case len(s.Changes) > 0:
		return nameOf(s.Changes[0].Ref)
	default: // the server was to generate the name
		return withArticle(state.BareKind(p.Kind))
	}
	return nameOf(engine.ParseKey(p.Kind, p.Object))
}

// news describes what a watch event tells: "the new ConfigMap example".
func news(p engine.Point) string {
	what := map[string]string{engine.Added: "the new ", engine.Deleted: "the deletion of "}[p.Detail]
	return cmp.Or(what, "a change of ") + nameOf(engine.ParseKey(p.Kind, p.Object))
}

// maxItems is how many differences or objects a list names.
const maxItems = 3

// enumerate joins the first names of a list: "a, b, c and 2 more".
func enumerate(names []string) string {
	if len(names) > maxItems+1 {
		return abridge.Join(names, ", ", maxItems)
	}
	return abridge.Enumerate(names, "and")
}
