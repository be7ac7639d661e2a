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

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// ComplaintsEnd requires that no status condition keeps reporting an existing object as not found.
// Its keyword is noStaleNotFound.
type ComplaintsEnd struct{ Within time.Duration }

var _ = syntax.Add[ComplaintsEnd](Words, syntax.Word{
	Name: "noStaleNotFound",
	About: "At the end of the run, no status condition may still report an object as not found, in the API server's wording, if that " +
		"object has existed for the given time. This finds controllers that do not reconcile again when a missing object is created.",
	Example: `name: no-stale-not-found
noStaleNotFound: 1m`,
})

// Fields implements syntax.Part.
func (d *ComplaintsEnd) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noStaleNotFound", "how long the condition may persist once the object exists", &d.Within, 1)}
}

// Traits implements Demand.
func (d *ComplaintsEnd) Traits() Traits { return Traits{Lasts: d.Within} }

func (d *ComplaintsEnd) watch(c *compiled) checkState { return atEnd{c, d.evaluate} }

// A notFoundReport records that a status condition of one object (the field by) reports another
// object as not found.
type notFoundReport struct {
	by      engine.Ref
	missing string // resource and name, as returned by missingIn
}

// evaluate matches a report only against cluster-scoped objects and objects in the reporter's
// namespace, because the message does not name a namespace.
func (d *ComplaintsEnd) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	there := map[engine.Ref]time.Duration{} // the creation time of each existing object
	said := map[notFoundReport]time.Duration{}
	hasReported := false
	see := func(at time.Duration, all []engine.Change) {
		for _, change := range all {
			if _, known := there[change.Ref]; change.After == nil {
				delete(there, change.Ref)
			} else if !known {
				there[change.Ref] = at
			}
			now := missingIn(change.After)
			maps.DeleteFunc(said, func(old notFoundReport, _ time.Duration) bool {
				return old.by == change.Ref && !slices.Contains(now, old.missing)
			})
			for _, missing := range now {
				hasReported = true
				if _, known := said[notFoundReport{change.Ref, missing}]; !known {
					said[notFoundReport{change.Ref, missing}] = at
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
		for _, name := range notFoundNames(ref) {
			for old, from := range said {
				due := m.deadline(max(since, from) + d.Within)
				if old.missing != name || due >= t.End || ref.Namespace != "" && ref.Namespace != old.by.Namespace {
					continue
				}
				first = min(first, due)
				lines = append(lines, fmt.Sprintf("%s has reported since %s that %s is not found, although it has existed since %s", old.by, FormatTime(from), ref, FormatTime(since)))
			}
		}
	}
	if len(lines) == 0 {
		return c.holds(t.End, "no condition reports an existing object as not found").Needs("a condition that reports an object as not found", hasReported)
	}
	slices.Sort(lines)
	return c.fails(first, slices.Compact(lines)...)
}

// notFound matches the NotFound messages of the API server and of client-go's caches.
var notFound = regexp.MustCompile(`([a-z0-9]+)(?:\.[a-z0-9.-]+)? \\?"([^"\\]+)\\?" not found`)

// missingIn returns the objects that r's conditions report as not found, each as "resource name".
func missingIn(r engine.Revision) (all []string) {
	if r == nil {
		return nil
	}
	status, _ := r.Content()["status"].(map[string]any)
	for _, condition := range Conditions(status["conditions"]) {
		if condition["type"] == "Failed" { // a Failed condition is terminal, as for a Job: no retry will clear it
			continue
		}
		message, _ := condition["message"].(string)
		for _, found := range notFound.FindAllStringSubmatch(message, -1) {
			all = append(all, found[1]+" "+found[2])
		}
	}
	return all
}

// notFoundNames returns the names that a NotFound message may use for an object. The API server
// uses the plural resource name, and caches often use the singular.
func notFoundNames(ref engine.Ref) []string {
	kind, _, _ := strings.Cut(ref.Kind, ".")
	many, one := meta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: kind})
	return []string{many.Resource + " " + ref.Name, one.Resource + " " + ref.Name}
}
