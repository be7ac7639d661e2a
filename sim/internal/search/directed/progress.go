package directed

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Nearness says how near a run came to the goal.
type Nearness struct {
	// sightings has one entry for each followed line.
	sightings []sighting
	// lastSighting is the latest time at which the run may have logged one of them.
	lastSighting time.Duration
	// passed counts the followed lines that the run passed, and inOrder the most that it passed in the reported order.
	passed, inOrder int
	// nearness is between 0 and 1, and grows as the code comes nearer to the first followed line that is missing.
	nearness float64
	// differences has one entry for each end state: what differs in the most similar object.
	differences [][]string
	// similarity is the sum of the shares of each end state that the run has.
	similarity float64
	blocks     []uint64
}

// A sighting is where a run passes a followed line. Its text is empty if it does not.
type sighting struct {
	text string
	at   time.Duration
	// stack is the call stack of a panic.
	stack string
}

// notPrinted stands for the text of a line whose logging call ran below the operator's log level.
const notPrinted = "(the call ran, but the log level hides its line)"

// Complete reports whether the run passed all followed lines and reached the end state.
func (p *Nearness) Complete() bool {
	return p.passed == len(p.sightings) && !slices.ContainsFunc(p.differences, func(d []string) bool { return len(d) > 0 })
}

// value orders runs. One more followed line outweighs order and nearness together.
func (p *Nearness) value() float64 {
	return float64(p.passed) + p.similarity + 0.25*float64(p.inOrder)/float64(max(len(p.sightings), 1)) + 0.7*p.nearness
}

// signature is the same for runs that came equally near.
func (p *Nearness) signature() string {
	var passed []bool
	for _, s := range p.sightings {
		passed = append(passed, s.text != "")
	}
	return fmt.Sprint(passed, p.value())
}

// firstMissing returns the index of the first followed line that the run did not pass, or -1.
func (p *Nearness) firstMissing() int {
	return slices.IndexFunc(p.sightings, func(s sighting) bool { return s.text == "" })
}

// Measure returns the progress of a run.
func (g *Goal) Measure(r *run.Result) *Nearness {
	if r == g.measured {
		return g.progress
	}
	p := &Nearness{sightings: make([]sighting, len(g.followed)), blocks: r.Blocks}
	chains := make([]int, len(g.followed)) // for each followed line, the longest chain in order that ends with it
	matches := map[[2]string][]int{}       // a run repeats most of its lines
	printsVerbose := false
	for _, logged := range logOf(r) {
		key := [2]string{logged.text, logged.stack}
		if _, known := matches[key]; !known {
			matches[key] = g.matching(logged)
		}
		for _, i := range slices.Backward(matches[key]) {
			p.lastSighting = logged.at
			printsVerbose = printsVerbose || g.followed[i].isVerbose()
			if p.sightings[i].text == "" {
				p.sightings[i] = logged
			}
			chains[i] = max(chains[i], 1+slices.Max(append([]int{0}, chains[:i]...)))
		}
	}
	p.inOrder = slices.Max(append(chains, 0))
	for i, w := range g.followed {
		if p.sightings[i].text == "" && !printsVerbose && w.ranSilently(r.Blocks) {
			p.sightings[i].text, p.inOrder = notPrinted, p.inOrder+1
			p.lastSighting = r.Trace.End
		}
		if p.sightings[i].text != "" {
			p.passed++
		}
	}
	if i := p.firstMissing(); i >= 0 {
		p.nearness = g.followed[i].nearness(r.Blocks)
	}
	g.compareEnds(r, p)
	g.measured, g.progress = r, p
	return p
}

// matching returns the indexes of the followed lines that a run's line passes.
func (g *Goal) matching(logged sighting) (indexes []int) {
	for i, w := range g.followed {
		elsewhere := w.Line.Panic != nil && len(w.Sites) > 0 && !strings.Contains(logged.stack, w.Sites[0].Function)
		if !elsewhere && w.Matches(logged.text) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// logOf returns the log lines of a run, the errors of its reconciles, and its panics.
func logOf(r *run.Result) (all []sighting) {
	for _, n := range r.Trace.Notes {
		if n.Text != "" && (n.Source == protocol.SourceLog || n.Op != protocol.QueueAddAfter) {
			all = append(all, sighting{text: n.Text, at: n.At})
		}
	}
	for _, n := range r.Trace.Recovered {
		all = append(all, sighting{"panic: " + n.Text, n.At, strings.Join(n.Callers, "\n")})
	}
	for _, e := range r.Exits {
		if e.Value != "" {
			all = append(all, sighting{"panic: " + e.Value, e.At, e.Stack})
		}
	}
	slices.SortStableFunc(all, func(a, b sighting) int { return cmp.Compare(a.at, b.at) })
	return all
}

// isVerbose reports whether only logging calls below the usual level have the line's text.
func (l *line) isVerbose() bool {
	return len(l.Sites) > 0 && !slices.ContainsFunc(l.Sites, func(s logmatch.Site) bool { return !s.Verbose })
}

// ranSilently reports whether the line comes from a verbose logging call that the blocks include.
func (l *line) ranSilently(blocks []uint64) bool {
	if len(l.targets) == 0 || l.APIError() != "" || !l.isVerbose() {
		return false
	}
	_, distance := nearest(l.targets[0], blocks)
	return distance == 0
}

// nearness is 1 if the blocks include a site for each text of the line, and falls with their distance.
func (l *line) nearness(blocks []uint64) (mean float64) {
	for _, alternatives := range l.targets {
		if _, distance := nearest(alternatives, blocks); distance >= 0 {
			mean += 1 / float64(1+distance) / float64(len(l.targets))
		}
	}
	return mean
}

// nearest returns the target that is nearest to the blocks, and its distance. That is -1 if they lead to none.
func nearest(targets []*coverage.TargetLine, blocks []uint64) (best *coverage.TargetLine, distance int) {
	distance = -1
	for _, t := range targets {
		if d, leads := t.Distance(blocks); leads && (best == nil || d < distance) {
			best, distance = t, d
		}
	}
	return best, distance
}

// blocker returns the condition that kept the blocks from the line, or nil.
func (l *line) blocker(blocks []uint64) *coverage.Blocker {
	for _, alternatives := range l.targets {
		if t, distance := nearest(alternatives, blocks); distance > 0 {
			if b := t.Blocker(blocks); b != nil {
				return b
			}
		}
	}
	if len(l.targets) > 0 && l.APIError() == "" && l.Sites[0].Error {
		if t, distance := nearest(l.targets[0], blocks); distance == 0 {
			return t.ReturnBlocker(blocks)
		}
	}
	return nil
}
