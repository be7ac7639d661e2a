package behaviour

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// A recording is a run as a comparison reads it.
type recording struct {
	*Observation
	names
	// ledger has aliases in the content of its objects, but not in their references.
	ledger *state.Ledger
	// phases has one phase before each action of the user, and one after the last.
	phases []phase
	roles  map[engine.Ref]engine.Ref
	// versions says which write has got a resourceVersion.
	versions map[string]string
	// requested holds the values that the user has written into the spec of a custom resource, and literals those among them
	// that look generated.
	requested sets.Set[string]
	literals  []string
}

// A phase is a range of steps.
type phase struct {
	from int
	// start is the time of the action with which the phase begins.
	start time.Duration
	end   moment
}

// A moment is the instant before a step.
type moment struct {
	step int
	at   time.Duration
	// isIdle reports that the operator waits for no request or event, and isSettled that it has had time to converge.
	isIdle, isSettled bool
}

const (
	// idleTime is how long a step may have consequences. That is just above the first delay of the default rate limiter.
	idleTime = 6 * time.Millisecond
	// An operator has converged after quietTime without a change, or, if it keeps writing, longPhase after an action.
	quietTime = 2 * time.Second
	longPhase = time.Minute
)

func newRecording(run *Observation, own names) *recording {
	r := &recording{Observation: run, names: own, roles: map[engine.Ref]engine.Ref{}, versions: map[string]string{}, requested: sets.Set[string]{}}
	r.ledger = state.NewLedger(&engine.Trace{Given: run.Trace.Given, Steps: run.Trace.Steps[:run.to()]}, run.Processes)
	r.ledger.Objects = slices.DeleteFunc(r.ledger.Objects, func(o *state.Object) bool { return o.Deleted < run.From })
	for _, o := range r.ledger.Objects {
		r.read(o)
	}
	r.literals = slices.DeleteFunc(sets.List(r.requested), func(text string) bool { return state.Blur(text) == text })
	current := phase{from: run.From, start: r.timeOf(run.From)}
	for i := run.From; i <= run.to(); i++ {
		if i == run.to() || isAction(&run.Trace.Steps[i]) {
			current.end = r.momentBefore(i)
			current.end.isSettled = current.end.isSettled || current.end.isIdle && current.end.at-current.start >= longPhase
			r.phases, current = append(r.phases, current), phase{from: i, start: current.end.at}
		}
	}
	return r
}

func (r *recording) read(o *state.Object) {
	role := engine.Ref{Kind: o.Ref.Kind, Namespace: state.Role(r.aliases.apply(o.Ref.Namespace)), Name: r.aliases.apply(o.Ref.Name)}
	if o.Creator() != state.ByUser {
		role.Name = state.Role(role.Name)
		if prefix := jsonobj.String(o.Content(), "metadata", "generateName"); prefix != "" && o.Creator() == state.ByOperator {
			role.Name = state.Role(r.aliases.apply(prefix)) + "*"
		}
	}
	r.roles[o.Ref] = role
	for i, revision := range o.Revisions {
		if len(r.aliases) > 0 {
			revision.Content = mapTexts(revision.Content, r.aliases.apply, r.aliases.apply).(map[string]any)
		}
		r.versions[jsonobj.String(revision.Content, "metadata", "resourceVersion")] = fmt.Sprint(role, i)
		if o.IsSpec() && revision.By == state.ByUser {
			for _, value := range state.Flatten(map[string]any{"spec": revision.Content["spec"]}).Leaves {
				r.requested.Insert(fmt.Sprint(value))
			}
		}
	}
}

// isAction reports whether the user does something in a step. A spec repeats a read, or a write that conflicts or has no
// effect, as often as the timing demands, so those steps do not count.
func isAction(s *engine.Step) bool {
	if !state.IsUserAction(s) || slices.Contains([]string{"get", "list", "watch", engine.VerbDeliver, engine.VerbAnswer, engine.VerbCall}, s.Point.Verb) {
		return false
	}
	return s.Status() == 0 || slices.ContainsFunc(s.Changes, isLasting) || s.Failed() && !hasLostRace(s)
}

func hasLostRace(s *engine.Step) bool {
	return s.Status() == http.StatusConflict || s.Status() == http.StatusNotFound
}

func isLasting(c engine.Change) bool { return !cause.IsHeartbeat(c) }

// timeOf returns the time of a step, or that of the end of the compared steps.
func (r *recording) timeOf(step int) time.Duration {
	if step < len(r.Trace.Steps) {
		return min(r.Trace.Steps[step].At, r.Trace.End)
	}
	return r.Trace.End
}

func (r *recording) momentBefore(step int) moment {
	m, steps := moment{step: step, at: r.timeOf(step), isIdle: true, isSettled: true}, r.Trace.Steps
	works := func(s *engine.Step) bool { return r.isOperator(s.Point.Process) && s.Point.Kind != "Lease" }
	for i := step - 1; i >= 0 && m.at-steps[i].At < quietTime; i-- {
		changes := slices.ContainsFunc(steps[i].Changes, isLasting)
		m.isSettled = m.isSettled && !changes
		// The later steps show what else is under way, unless the trace ends here or a timer is to start it.
		mayGoOn := step == len(steps) || steps[i].At == m.at || steps[i].Failed() && steps[i].Point.Verb != "get" || !works(&steps[i])
		m.isIdle = m.isIdle && (m.at-steps[i].At >= idleTime || !mayGoOn || !changes && !works(&steps[i]))
	}
	for i := step; i < len(steps) && steps[i].At-m.at < quietTime; i++ {
		m.isIdle = m.isIdle && (steps[i].Raised >= m.at || !works(&steps[i]))
	}
	m.isIdle = m.isIdle || m.isSettled && m.at >= quietTime // a poll may coincide with the moment, but so may the start
	m.isSettled = m.isSettled && m.isIdle
	return m
}

// phaseOf returns the index of the phase that has a step.
func (r *recording) phaseOf(step int) int {
	return sort.Search(len(r.phases)-1, func(i int) bool { return r.phases[i].end.step > step })
}

func (r *recording) end() moment { return r.phases[len(r.phases)-1].end }

// action returns the step that ends a phase other than the last, and its description.
func (r *recording) action(phase int) (*engine.Step, string) {
	step := &r.Trace.Steps[r.phases[phase].end.step]
	return step, state.Role(r.aliases.apply(step.Point.Action()))
}

var (
	// sourcePosition matches what a message may say about the program itself: a file with a line, or an address in memory.
	sourcePosition = regexp.MustCompile(`[\w./@+-]+\.go\b(:\d+)*|\+0x[0-9a-f]+|\b0x[0-9a-f]{9,}`)
	digest         = regexp.MustCompile(`\b[0-9a-f]{32,}\b`)
	digits         = regexp.MustCompile(`\d+`)
)

// plain returns a value without what the clock, the cluster or the compiler has issued. Unlike an oracle it keeps digests,
// because both runs have the same history.
func (r *recording) plain(value any) string {
	if value == nil {
		return ""
	}
	value = mapTexts(value, nil, func(text string) string {
		parts := append([]string{state.Blur(sourcePosition.ReplaceAllString(text, "*"))}, digest.FindAllString(text, -1)...)
		for _, literal := range r.literals {
			if state.HasWord(text, literal, nil) {
				parts = append(parts, literal)
			}
		}
		return strings.Join(parts, " ")
	})
	if text, _ := value.(string); text != "" {
		return text
	}
	return jsonobj.Format(value)
}
