package reproduce

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// These are the points that a fault gets for each sign that it leads to a line.
const (
	pointsForEffect   = 8 // it causes the line's class of error
	pointsForKind     = 5 // the line names the kind of its object
	pointsForVerb     = 3 // the line names its verb
	pointsForFunction = 4 // its request comes from a function that has the line's text
	pointsForCall     = 4 // and from just above that text
)

// callReach is how many lines above a logging call the call that fails is expected.
const callReach = 8

// verbWords are the words by which logs refer to requests.
var verbWords = map[string][]string{
	"create": {"creat", "post "}, "update": {"updat", "put ", "modified"}, "patch": {"patch", "appl", "updat"},
	"delete": {"delet", "remov"}, "get": {"get", "fetch", "read"}, "list": {"list"},
}

// fit returns how likely a fault at a step is to make the code log the line.
func (l *line) fit(f engine.Fault, step *engine.Step) int {
	points := l.wordsFit(step.Point)
	if l.causedBy(f, step) {
		points += pointsForEffect
	}
	if step.Exchange == nil || f.Effect == nil {
		return points
	}
	best := 0
	for _, caller := range step.Exchange.Callers {
		at := rootcause.PlaceOf(caller)
		for _, site := range l.Sites {
			switch {
			case filepath.Base(at.File) != filepath.Base(site.File):
			case at.Line <= site.Line && site.Line-at.Line <= callReach:
				best = pointsForFunction + pointsForCall
			case strings.HasSuffix(at.Function, site.Function):
				best = max(best, pointsForFunction)
			}
		}
	}
	return points + best
}

// wordsFit returns the points for the words that a line shares with a decision point.
func (l *line) wordsFit(p engine.Point) (points int) {
	text := strings.ToLower(l.Line.Message + " " + l.Line.Error)
	if kind, _, _ := strings.Cut(strings.ToLower(p.Kind), "."); kind != "" && strings.Contains(text, strings.TrimSuffix(kind, "y")) {
		points += pointsForKind
	}
	if slices.ContainsFunc(verbWords[p.Verb], func(word string) bool { return strings.Contains(text, word) }) {
		points += pointsForVerb
	}
	if p.Detail == "status" && strings.Contains(text, "status") {
		points++
	}
	return points
}

// causedBy reports whether a fault usually leads to the line's class of error. A line without one says that
// the operator has seen some state too early, which a late event or a slow component brings about.
func (l *line) causedBy(f engine.Fault, step *engine.Step) bool {
	status, _ := f.Effect.(fault.Status)
	_, lost := f.Effect.(fault.Lost)
	_, concurrent := f.Effect.(fault.ConcurrentWrite)
	late := f.Effect == nil && step.Point.Verb == engine.VerbDeliver
	switch l.APIError() {
	case logmatch.Conflict:
		return concurrent || status == http.StatusConflict
	case logmatch.AlreadyExists: // the write after a create may fail too, which repeats the create
		return late && step.Point.Detail == engine.Added || step.Point.Verb == "create" && (lost || status >= http.StatusInternalServerError)
	case logmatch.NotFound:
		return late
	case "":
		return f.Effect == nil && (late || engine.IsWrite(step.Point.Verb))
	}
	return status >= http.StatusInternalServerError || lost
}

// A feature is what faults have in common that probably have similar effects on the log.
type feature struct{ process, verb, kind, detail, effect string }

func featureOf(f engine.Fault, p engine.Point) feature {
	return feature{p.Process, p.Verb, p.Kind, p.Detail, fmt.Sprintf("%T", f.Effect)}
}
