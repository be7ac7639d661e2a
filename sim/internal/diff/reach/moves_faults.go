package reach

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
)

// faults proposes to fail the requests whose errors the code tests. One move also fails a request for each of some other forks,
// because the operator tries again after an error, and then gets to the next.
func (p *proposer) faults(run *engine.Trace, others []*coverage.Clues) {
	add := func(points float64, faults ...engine.Fault) {
		next := p.from
		for _, f := range faults {
			if !slices.ContainsFunc(next.schedule, func(other engine.Fault) bool { return other.Point == f.Point }) {
				next.schedule = append(slices.Clone(next.schedule), f)
			}
		}
		p.addPlan(points, "fault", next)
	}
	own := failures(run, p.Clues)
	if len(own) == 0 {
		return
	}
	together := fault.Schedule{own[0]}
	for _, clues := range others {
		if theirs := failures(run, clues); len(theirs) > 0 {
			together = append(together, theirs[0])
		}
	}
	add(pointsForClue+1, together...)
	for _, f := range own {
		add(pointsForClue, f)
	}
}

// otherFailures returns the clues of the other forks at which the run of a lead has passed the handler of an error.
func (s *search) otherFailures(l *lead) (all []*coverage.Clues) {
	for _, other := range s.leads {
		isAlike := other != l && other.from == l.from && other.side == l.side && other.injects
		if isAlike && other.fork != nil && other.fork.NeedsError && !s.isPassed(other) && len(all) < packSize {
			all = append(all, other.clues())
		}
	}
	return all
}

// errorTests are the functions of k8s.io/apimachinery/pkg/api/errors and of client-go that test for a class of errors.
var errorTests = map[string]logmatch.APIError{
	"isconflict": logmatch.Conflict, "retryonconflict": logmatch.Conflict, "isalreadyexists": logmatch.AlreadyExists,
	"isnotfound": logmatch.NotFound, "isforbidden": logmatch.Forbidden,
}

// failures returns the faults that make one of the calls of some clues fail. The classes of errors that the code tests come
// first. Of equal requests it takes the first, and the last, which no later event repairs.
func failures(run *engine.Trace, clues *coverage.Clues) (all fault.Schedule) {
	var classes []logmatch.APIError
	for _, name := range slices.Sorted(maps.Keys(errorTests)) {
		if clues.Names[name] >= strongWeight {
			classes = append(classes, errorTests[name])
		}
	}
	var requests []*engine.Step
	first, last := map[string]int{}, map[string]int{}
	for i := range run.Steps {
		step := &run.Steps[i]
		if step.Exchange == nil {
			continue
		}
		stack := callstack.ParseAll(step.Exchange.Callers)
		if slices.ContainsFunc(clues.Calls, func(c coverage.CallSite) bool { return c.IsIn(stack) }) {
			name := step.Point.Name()
			requests, first[name], last[name] = append(requests, step), cmp.Or(first[name], step.Point.N), step.Point.N
		}
	}
	for _, class := range append(classes, logmatch.ServerError) {
		for _, step := range requests {
			if name := step.Point.Name(); step.Point.N == first[name] || step.Point.N == last[name] {
				all = append(all, causing(run, step, class)...)
			}
		}
	}
	return all
}

// staleFor is how long a cache lags, so that the operator repeats a creation or a deletion.
const staleFor = 10 * time.Second

// causing returns the fault, if there is one, that usually gives a request a class of error.
func causing(run *engine.Trace, request *engine.Step, class logmatch.APIError) fault.Schedule {
	for i := range run.Steps {
		event := &run.Steps[i]
		follows := event.At >= request.At && event.Point.Process == request.Point.Process && event.Point.Kind == request.Point.Kind && event.Point.Object == request.Point.Object
		if !follows {
			continue
		}
		if late := (engine.Fault{Point: event.Point.String(), Delay: staleFor}); directed.Causes(late, event, class) {
			return fault.Schedule{late}
		}
	}
	for _, t := range (fault.Moment{Point: request.Point, Instant: request.Point.Verb == engine.VerbCall && request.At == request.Raised}).Try() {
		if directed.Causes(t.Fault, request, class) || class == logmatch.Forbidden && t.Effect == fault.Status(http.StatusForbidden) {
			return fault.Schedule{t.Fault}
		}
	}
	return nil
}
