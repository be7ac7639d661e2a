package simulator

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// notReached says that a run has no decision for a fault's point, and which one may be meant.
func notReached(point string, t *engine.Trace) string {
	if matches := t.Matches[point]; len(matches) > 0 {
		return fmt.Sprintf("never reached (the last match is #%d, %q)", len(matches), matches[len(matches)-1].String())
	}
	if near := likeliestPoint(point, t.Steps); near != "" {
		return fmt.Sprintf("never reached (did you mean %q?)", near)
	}
	return "never reached (vmreplay show --points lists the decision points of a run)"
}

// likeliestPoint returns the step that agrees with a point in the most parts, or "". Spelling only breaks ties, because a
// generated name differs in more letters than the name of another kind does.
func likeliestPoint(point string, steps []engine.Step) string {
	process, action, _ := strings.Cut(point, ": ")
	words := append(strings.Fields(action), "", "", "")
	verb, kind, object := words[0], words[1], words[2]
	var all, best []string
	most := 1
	for i := range steps {
		p := steps[i].Point
		all = append(all, p.String())
		if p.Process != process || !strings.EqualFold(p.Kind, kind) {
			continue
		}
		agreements := 0
		if p.Verb == verb {
			agreements = 2
		} else if isEdit(p.Verb) && isEdit(verb) {
			agreements = 1
		}
		if wildcard.Match(object, p.Object) {
			agreements++
		}
		if agreements > most {
			most, best = agreements, nil
		}
		if agreements == most {
			best = append(best, p.String())
		}
	}
	if len(best) == 0 {
		return nearest.Word(point, all)
	}
	return cmp.Or(nearest.Word(point, best), best[0])
}

func isEdit(verb string) bool { return verb == "update" || verb == "patch" }
