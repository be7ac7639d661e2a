package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// A Pair holds two runs of one scenario: one with the built-in models of the controllers, and one
// with the real controllers in their place.
type Pair struct {
	Model, Real Result
	Trees       []string // the source trees of the real controllers
}

// Parts reports whether the two runs diverge: they differ in their failures, or the run with the
// model controllers is itself unexpected.
func (p Pair) Parts() bool {
	return !p.Model.AsExpected() || len(onlyIn(p.Model, p.Real))+len(onlyIn(p.Real, p.Model)) > 0
}

// failsLike reports whether o is a failure of the same check as c. A violated check and a vacuous
// one, which had nothing to evaluate, count as different failures.
func (c Check) failsLike(o Check) bool {
	return !o.OK && o.Name == c.Name && o.Vacuous == c.Vacuous
}

// onlyIn describes each failure of r that other does not have.
func onlyIn(r, other Result) (texts []string) {
	if r.Status == Hung || r.Status == Nondeterministic {
		return []string{r.Status + ": " + r.Detail}
	}
	for _, c := range r.Checks {
		if !c.OK && !slices.ContainsFunc(other.Checks, c.failsLike) {
			texts = append(texts, fmt.Sprintf("%s fails at %s: %s", c.Name, virtual(c.At.Seconds()), c.Message))
		}
	}
	return texts
}

// Compare writes a line for each pair, and then the details of the pairs that differ. With o.Quiet
// it lists only those pairs.
func Compare(w io.Writer, pairs []Pair, o TableOptions) error {
	p := &printer{options: o}
	parting := slices.DeleteFunc(slices.Clone(pairs), func(pair Pair) bool { return !pair.Parts() })
	if o.Quiet {
		p.grid(pairGrid(parting), o)
	} else {
		p.grid(pairGrid(pairs), o)
	}
	for _, pair := range parting {
		p.line("")
		p.block(0, fmt.Sprintf("%s, variant %s", pair.Real.Scenario, pair.Real.Variant))
		p.side("model", pair.Model, pair.Real)
		if pair.Model.Unexpected != "" {
			p.block(4, "not as the scenario says: "+pair.Model.Unexpected)
		}
		p.side("real", pair.Real, pair.Model)
	}
	p.line("")
	var rs []Result
	for _, pair := range pairs {
		rs = append(rs, pair.Real)
	}
	p.remarks(rs)
	p.line(fmt.Sprintf("%d %s: %d alike, %d not", len(pairs), runOrRuns(len(pairs)), len(pairs)-len(parting), len(parting)))
	return p.flush(w)
}

func pairGrid(pairs []Pair) *grid {
	g := &grid{optional: 2}
	if len(pairs) > 0 {
		g.add(headings("SCENARIO", "VARIANT", "MODEL", "REAL", "TREES", "REAL FAILS")...)
	}
	for _, pair := range pairs {
		verdict := verdictCell(pair.Real)
		if pair.Parts() {
			verdict = cell{verdict.text + "!", alarm}
		}
		var failed []string
		for _, c := range pair.Real.Checks {
			if !c.OK {
				failed = append(failed, c.Name)
			}
		}
		g.add(cell{text: OneLine(pair.Real.Scenario)}, cell{text: OneLine(pair.Real.Variant)}, verdictCell(pair.Model), verdict,
			cell{text: OneLine(strings.Join(pair.Trees, ", "))}, cell{text: OneLine(strings.Join(failed, ", "))})
	}
	return g
}

// maxCheckLines limits a check's message to its expected and actual values. The replay command
// shows the rest.
const maxCheckLines = 4

func (p *printer) side(name string, r, other Result) {
	p.line("  " + name + ": " + OneLine(r.Replay)) // the replay command is not wrapped, so that it can be copied
	for _, text := range onlyIn(r, other) {
		lines := strings.Split(text, "\n")
		p.block(4, strings.Join(lines[:min(len(lines), maxCheckLines)], "\n"))
	}
}
