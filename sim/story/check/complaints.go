package check

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// ComplaintsEnd demands that no object says that another one is not found, which is there.
type ComplaintsEnd struct{ Within time.Duration }

var _ = syntax.Add[ComplaintsEnd](Words, syntax.Word{
	Name: "noStaleNotFound",
	About: "No condition of an object says in the end that another object is not found, as an API server says it, although that one is there for some time: " +
		"who looked for it too early is woken when it comes.",
	Example: `name: complaints-end
noStaleNotFound: 1m`,
})

// Fields are those of the language.
func (d *ComplaintsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noStaleNotFound", "how long after both are so it may take", &d.Within, 1).Formerly("complaintsEnd")}
}

// Traits are what others have to know of it.
func (d *ComplaintsEnd) Traits() Traits { return Traits{Lasts: d.Within} }

func (d *ComplaintsEnd) watch(c *compiled) state { return atEnd{c, d.judge} }

// A complaint is what one object says of another.
type complaint struct {
	by      engine.Ref
	missing string // its kind and name, as missingIn has them
}

// Only what has the complaint's own namespace, or none, is surely meant.
func (d *ComplaintsEnd) judge(c *compiled, m *Monitor, t *engine.Trace) Result {
	there := map[engine.Ref]time.Duration{} // since when
	said := map[complaint]time.Duration{}
	see := func(at time.Duration, all []engine.Change) {
		for _, change := range all {
			if _, known := there[change.Ref]; change.After == nil {
				delete(there, change.Ref)
			} else if !known {
				there[change.Ref] = at
			}
			now := missingIn(change.After)
			maps.DeleteFunc(said, func(old complaint, _ time.Duration) bool {
				return old.by == change.Ref && !slices.Contains(now, old.missing)
			})
			for _, missing := range now {
				if _, known := said[complaint{change.Ref, missing}]; !known {
					said[complaint{change.Ref, missing}] = at
				}
			}
		}
	}
	see(0, t.Given)
	for i := range t.Steps {
		see(t.Steps[i].At, t.Steps[i].Changes)
	}
	var lines []string
	first := t.End
	for ref, since := range there {
		for _, name := range named(ref) {
			for old, from := range said {
				due := m.deadline(max(since, from) + d.Within)
				if old.missing != name || due >= t.End || ref.Namespace != "" && ref.Namespace != old.by.Namespace {
					continue
				}
				first = min(first, due)
				lines = append(lines, fmt.Sprintf("%s says since %s that %s is not found, which is there since %s", old.by, FormatTime(from), ref, FormatTime(since)))
			}
		}
	}
	if len(lines) == 0 {
		return c.holds(t.End, "nothing that is there was said to be missing")
	}
	slices.Sort(lines)
	return c.fails(first, slices.Compact(lines)...)
}

// notFound is how an API server, and a cache of client-go, say that there is no such object.
var notFound = regexp.MustCompile(`([a-z0-9]+)(?:\.[a-z0-9.-]+)? \\?"([^"\\]+)\\?" not found`)

// missingIn are the objects that the conditions of another one say are not found.
func missingIn(r engine.Revision) (all []string) {
	if r == nil {
		return nil
	}
	status, _ := r.Content()["status"].(map[string]any)
	for _, condition := range Conditions(status["conditions"]) {
		if condition["type"] == "Failed" { // as of a Job: it ended, and is not tried again
			continue
		}
		message, _ := condition["message"].(string)
		for _, found := range notFound.FindAllStringSubmatch(message, -1) {
			all = append(all, found[1]+" "+found[2])
		}
	}
	return all
}

// named are the names by which an object may be missed: servers say the plural of its kind,
// caches often the singular.
func named(ref engine.Ref) []string {
	kind, _, _ := strings.Cut(ref.Kind, ".")
	many, one := meta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: kind})
	return []string{many.Resource + " " + ref.Name, one.Resource + " " + ref.Name}
}
