package try

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/search"
)

// A finding lists at most this many further fields and triggers.
const (
	maxAlsoFields   = 12
	maxAlsoTriggers = 3
)

// A trigger is the shrunk schedule of a failure, in words. effect is the type of its first fault, or nil
// for a delay.
type trigger struct {
	effect reflect.Type
	text   string
}

// addTrigger records the trigger of a failure that is merged into g, if its type of fault is new. One symptom
// can have several causes, and fixing the first then leaves the others.
func (g *group) addTrigger(f *search.Finding) {
	if len(f.Schedule) == 0 || len(g.finding.Schedule) == 0 || len(g.alsoTriggers) == maxAlsoTriggers {
		return
	}
	effect := reflect.TypeOf(f.Schedule[0].Effect)
	if effect != reflect.TypeOf(g.finding.Schedule[0].Effect) && !slices.ContainsFunc(g.alsoTriggers, func(t trigger) bool { return t.effect == effect }) {
		g.alsoTriggers = append(g.alsoTriggers, trigger{effect, strings.Join(f.Story, ", and ")})
	}
}

// also describes the other failures that were merged into g, one line each.
func (g *group) also() (lines []string) {
	if fields := g.alsoFields; len(fields) > 0 {
		text := "also affects " + strings.Join(fields[:min(len(fields), maxAlsoFields)], ", ")
		if more := len(fields) - maxAlsoFields; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, text)
	}
	for _, t := range g.alsoTriggers {
		lines = append(lines, "also happens when "+t.text)
	}
	return lines
}
