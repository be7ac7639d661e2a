package directed

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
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

// eventVerbs are the requests that cause each type of watch event.
var eventVerbs = map[string]string{engine.Added: "create", engine.Modified: "update", engine.Deleted: "delete"}

// fit returns how likely a fault at a step is to make the code log the line.
func (l *line) fit(f engine.Fault, step *engine.Step) float64 {
	points := l.wordsFit(step.Point)
	if f.Effect != nil {
		points += l.siteFit(step)
	}
	if _, lost := f.Effect.(fault.Lost); lost { // the write's event usually repairs what follows
		points -= pointsForLast
	}
	switch {
	case Causes(f, step, l.APIError()):
		return float64(points + pointsForEffect)
	case l.APIError() != "":
		return float64(points)
	case isCommon(f, step):
		points += pointsForEffect
	}
	return float64(points) / 2 // the line is no error of a request, so it says less about the fault
}

// bestFit returns about the highest fit of the faults at a step.
func (l *line) bestFit(step *engine.Step) float64 {
	if !engine.IsWrite(step.Point.Verb) {
		return l.fit(engine.Fault{}, step)
	}
	return max(l.fit(engine.Fault{Effect: fault.Status(http.StatusInternalServerError)}, step), l.fit(engine.Fault{Effect: fault.ConcurrentWrite(true)}, step))
}

// siteFit returns the points for a request that comes from near the line's text.
func (l *line) siteFit(step *engine.Step) (points int) {
	if step.Exchange == nil {
		return 0
	}
	for _, caller := range step.Exchange.Callers {
		at := callstack.Parse(caller)
		for _, site := range l.Sites {
			switch {
			case !isInFunctionOf(at, site):
			case at.Line <= site.Line && site.Line-at.Line <= callReach:
				return pointsForFunction + pointsForCall
			default:
				points = pointsForFunction
			}
		}
	}
	return points
}

// wordsFit returns the points for the words that a line shares with a decision point.
func (l *line) wordsFit(p engine.Point) (points int) {
	text := strings.ToLower(l.Line.Message + " " + l.Line.Error)
	if kind, _, _ := strings.Cut(strings.ToLower(p.Kind), "."); kind != "" && strings.Contains(text, strings.TrimSuffix(kind, "y")) {
		points += pointsForKind
	}
	if slices.ContainsFunc(verbWords[cmp.Or(eventVerbs[p.Detail], p.Verb)], func(word string) bool { return strings.Contains(text, word) }) {
		points += pointsForVerb
	}
	if p.Detail == "status" && strings.Contains(text, "status") {
		points++
	}
	return points
}

// isCommon reports whether a fault is a delay or a failed write, which lead to most lines that name no error.
func isCommon(f engine.Fault, step *engine.Step) bool {
	switch f.Effect.(type) {
	case nil:
		return engine.IsWrite(step.Point.Verb) || step.Point.Verb == engine.VerbDeliver
	case fault.Status, fault.ConcurrentWrite:
		return engine.IsWrite(step.Point.Verb)
	}
	return false
}

// A feature is what faults have in common that probably have similar effects on the log.
type feature struct{ process, verb, kind, detail, effect, outermostCaller string }

func featureOf(f engine.Fault, step *engine.Step) feature {
	p, caller := step.Point, ""
	if e := step.Exchange; e != nil && len(e.Callers) > 0 {
		caller = callstack.Parse(e.Callers[len(e.Callers)-1]).Declaration()
	}
	return feature{p.Process, p.Verb, p.Kind, p.Detail, fmt.Sprintf("%T", f.Effect), caller}
}
