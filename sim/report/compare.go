package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// A Pair is the run of a scenario on its models, and that with real programs in their place.
type Pair struct {
	Model, Real Result
	Trees       []string // that the real programs come from
}

// Parts says that the runs do not end alike, or that not even the model does what is written down.
func (p Pair) Parts() bool {
	return !p.Model.AsExpected() || len(onlyIn(p.Model, p.Real))+len(onlyIn(p.Real, p.Model)) > 0
}

// failsLike tells a check that was broken from one that had nothing to judge.
func (c Check) failsLike(o Check) bool {
	return !o.OK && o.Name == c.Name && strings.HasPrefix(o.Message, "vacuous") == strings.HasPrefix(c.Message, "vacuous")
}

// onlyIn is what goes wrong in one run and not in the other, a text each.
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

// Compare writes a line for each pair, and then where some part. A quiet one has only those.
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
	p.line(fmt.Sprintf("%d %s: %d alike, %d not", len(pairs), plural(len(pairs), "run"), len(pairs)-len(parting), len(parting)))
	return p.flush(w)
}

func pairGrid(pairs []Pair) *grid {
	g := &grid{dispensable: 2}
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
		g.add(cell{text: oneLine(pair.Real.Scenario)}, cell{text: oneLine(pair.Real.Variant)}, verdictCell(pair.Model), verdict,
			cell{text: oneLine(strings.Join(pair.Trees, ", "))}, cell{text: oneLine(strings.Join(failed, ", "))})
	}
	return g
}

// linesOfACheck say what was expected and what was found. The command tells the rest.
const linesOfACheck = 4

func (p *printer) side(name string, r, other Result) {
	p.line("  " + name + ": " + oneLine(r.Replay)) // a command is not wrapped
	for _, text := range onlyIn(r, other) {
		lines := strings.Split(text, "\n")
		p.block(4, strings.Join(lines[:min(len(lines), linesOfACheck)], "\n"))
	}
}
