package search

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// An Outcome is what a search wants to know of one run.
type Outcome struct {
	// Status is empty if the run can be judged, else sim.Hung or
	// sim.Nondeterministic, with Detail to explain it.
	Status, Detail string
	// Red says that something is wrong; Cause tells one such failure from another.
	Red   bool
	Cause Cause
	wrong string // what the check of the cause says
	// Unapplied are the points of the schedule at which nothing was changed.
	Unapplied []string
	// Unplayed says that an event of the timeline failed or never happened, so
	// that this was another story, and that nothing else was wrong.
	Unplayed bool
	Hash     uint64 // of the trace
	// Order is the hash of the decisions and their outcomes without their times.
	Order uint64
	// Rejoins is the index of the written order's step from which on the two runs
	// take the same steps, whatever their times.
	Rejoins int
	// Lacks are the indexes of the written order's steps that a run with one fault does not take.
	Lacks []int `json:",omitempty"`
	// Extra are points of the processes under test that the written order has not.
	Extra []fault.Moment
	Leads []Lead
	Reach Reach
}

// Reach is what a run reached that its player had not reported before.
type Reach struct {
	Points []string // decisions, without their numbers
	Rules  []string // "ctl: deliver Pod ADDED -> queue"
	States []string // "Pod Running"
	Judged []string // checks that were put to the test
}

// A Cause is why runs fail. Runs of one cause are one finding, however many
// schedules lead there.
type Cause struct {
	Check string `json:"check"` // the first that fails, in the order of the file
	// The key that is not where it should be, if there is one.
	Process string `json:"process,omitempty"`
	Queue   string `json:"queue,omitempty"`
	Key     string `json:"key,omitempty"`
	// State is what became of the key, and Why the last that its last attempt
	// logged, without what differs from run to run.
	State check.State `json:"state,omitempty"`
	Why   string      `json:"why,omitempty"`
	// Difference tells causes apart, unless a write is left out and a key's log says why.
	Difference *Difference `json:"difference,omitempty"`
}

// ID is a short name of the cause, the same wherever it is found.
func (c Cause) ID() string {
	h := fnv.New32a()
	switch { // whichever check sees it, it is the same race
	case c.Difference != nil:
		fmt.Fprintf(h, "%q", c.Difference.String())
	case c.isLogged():
		fmt.Fprintf(h, "%q", []string{c.Queue, c.Key, string(c.State), c.Why})
	default: // nothing but the check tells it from another
		fmt.Fprintf(h, "%q", c.String())
	}
	return fmt.Sprintf("%08x", h.Sum32())
}

// isLogged says that a line of a key's log tells the cause from others.
func (c Cause) isLogged() bool { return c.Difference == nil && c.Key != "" && c.Why != "" }

// shows says that a smaller run may stand for a finding: what is told of a key was seen when
// its check failed.
func (o *Outcome) shows(c Cause) bool {
	return o.Red && o.Cause.ID() == c.ID() && (c.Key == "" || o.Cause.Check == c.Check)
}

func (c Cause) String() string {
	if c.Difference != nil && c.Why == "" { // no write broke the check by itself
		return c.Check + ": " + c.Difference.String()
	}
	if c.Key == "" {
		return strings.TrimSuffix(c.Check+": "+c.Why, ": ")
	}
	return strings.TrimSuffix(fmt.Sprintf("%s: %s of %s %s: %s", c.Check, c.Key, c.Queue, c.State, c.Why), ": ")
}

// What differs between runs that fail for one reason: generated names
// (kube-apiserver's alphabet for them has no vowels) and those that say an
// instant, the values that a log line quotes or has after its message, resource
// versions, and which of its failures a request met.
var (
	generated = regexp.MustCompile(`-(?:[bcdfghjklmnpqrstvwxz2456789]{5}|\d{6,})\b`)
	quoted    = regexp.MustCompile(`"[^"]*"`)
	valued    = regexp.MustCompile(`=\S+`)
	injected  = regexp.MustCompile(`injected: .*`)
	versions  = regexp.MustCompile(`(?i)(resourceversion[ a-z]*\(?)\d+`)
)

func normalize(text string) string {
	text = injected.ReplaceAllString(text, "injected: *")
	text = versions.ReplaceAllString(generated.ReplaceAllString(text, "-*"), "$1*")
	return valued.ReplaceAllString(quoted.ReplaceAllString(text, `"*"`), "=*")
}

// reach is what a run reached and no earlier run of this player did. The union
// over all runs does not depend on which player made which.
func (p *Player) reach(r *sim.Result) Reach {
	var reach Reach
	fresh := func(list *[]string, sort, text string) {
		if id := sort + text; !p.seen[id] {
			p.seen[id] = true
			*list = append(*list, text)
		}
	}
	steps := r.Trace.Steps
	for i := range steps {
		name := steps[i].Point
		name.N = 0
		if !p.met[name] {
			p.met[name] = true
			fresh(&reach.Points, "p", nameOf(name))
		}
		for _, c := range steps[i].Changes {
			if phase := phaseOf(c.After); phase != "" {
				fresh(&reach.States, "s", c.Ref.Kind+" "+phase)
			}
		}
	}
	for _, n := range r.Trace.Notes {
		if n.Op == lockstep.QueueAdd && n.After > 0 && n.After <= len(steps) && p.under[n.Process] {
			fresh(&reach.Rules, "r", ruleOf(&steps[n.After-1], n))
		}
	}
	for _, c := range r.Checks {
		if !c.Vacuous {
			fresh(&reach.Judged, "c", c.Name)
		}
	}
	return reach
}

// nameOf is a point without its number, and without what differs from run to run.
func nameOf(p engine.Point) string { return generated.ReplaceAllString(p.Name(), "-*") }

// ruleOf names what enqueued a key: a kind of delivery, or else the process' own
// work.
func ruleOf(s *engine.Step, n engine.Note) string {
	if s.Point.Verb != engine.VerbDeliver || s.Point.Process != n.Process {
		return n.Process + ": its own work -> " + n.Source
	}
	return n.Process + ": deliver " + s.Point.Kind + " " + s.Point.Detail + " -> " + n.Source
}

func phaseOf(r engine.Revision) string {
	if r == nil {
		return ""
	}
	status, _ := r.Content()["status"].(map[string]any)
	phase, _ := status["phase"].(string)
	return phase
}

// maxExtra is how many points beyond the written order one run adds to those that
// get faults at random.
const maxExtra = 12

// extra are decisions of the processes under test that the written order has not.
func (p *Player) extra(t *engine.Trace) []fault.Moment {
	var out []fault.Moment
	for i := range t.Steps {
		s := &t.Steps[i]
		if len(out) == maxExtra {
			break
		}
		if _, known := p.written.index[s.Point.String()]; !known && p.under[s.Point.Process] && s.Point.Detail != engine.Bookmark {
			out = append(out, p.moment(s))
		}
	}
	return out
}

// lacks are the steps of the written order that a run does not take, by their indexes.
func (p *Player) lacks(t *engine.Trace) (all []int) {
	taken := make(map[engine.Point]bool, len(t.Steps))
	for i := range t.Steps {
		taken[t.Steps[i].Point] = true
	}
	for i := range p.written.steps {
		if !taken[p.written.steps[i].Point] {
			all = append(all, i)
		}
	}
	return all
}

// union adds texts to a sorted set.
func union(set []string, texts []string) []string {
	for _, t := range texts {
		if i, found := slices.BinarySearch(set, t); !found {
			set = slices.Insert(set, i, t)
		}
	}
	return set
}
