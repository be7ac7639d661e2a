package diff

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// maxFailureLines is how many lines of a failed check a proof shows. Its JSON has them all.
const maxFailureLines = 4

// WriteText writes the proof for a terminal.
func (p *Proof) WriteText(w io.Writer, l render.Layout) error {
	var b strings.Builder
	for _, s := range append(p.sections(), render.Section{Label: "done", Text: p.headline()}) {
		b.WriteString(report.Fit(s.String(), l.Width))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// WriteMarkdown writes the proof for a pull request.
func (p *Proof) WriteMarkdown(w io.Writer) error {
	text := p.headline() + "\n\n"
	for _, s := range p.sections() {
		text += s.Markdown()
	}
	_, err := io.WriteString(w, text)
	return err
}

func (p *Proof) headline() string {
	n := 0
	for i := range p.Scenarios {
		if p.Scenarios[i].Outcome == proven {
			n++
		}
	}
	verdict := "the fix is not proven"
	if p.Proven {
		verdict = "the fix is proven"
	}
	text := fmt.Sprintf("%s: %d of %s saw the bug on the base and passed here", verdict, n, p.subjects())
	if p.warnings > 0 {
		text += "; " + render.Plural(p.warnings, "warning") + ", on which run --strict fails"
	}
	return text
}

// subjects counts what the proof has run.
func (p *Proof) subjects() string {
	scenarios := render.Plural(len(p.Scenarios)-p.suiteFindings, "scenario")
	findings := render.Plural(p.suiteFindings, "saved schedule")
	switch p.suiteFindings {
	case 0:
		return scenarios
	case len(p.Scenarios):
		return findings
	}
	return scenarios + " and " + findings
}

func (p *Proof) sections() []render.Section {
	all := baseSections(p.baseName, p.gaps)
	for i := range p.Scenarios {
		t := &p.Scenarios[i]
		s := render.Section{Label: "proven", Text: t.Scenario + ": " + t.Message}
		failures := slices.Concat(brief("on the base", t.OnBase), brief("here", t.Here))
		s.Details = slices.Concat(failures, t.Remarks)
		if t.remarksComeFirst {
			s.Details = slices.Concat(t.Remarks, failures)
		}
		if t.Outcome != proven {
			s.Label = "no proof"
		}
		if t.Outcome != proven && t.Replay != "" {
			s.Details = append(s.Details, "every step of the run here: "+t.Replay)
		}
		if len(s.Details) > 0 {
			s.Listing = "text"
		}
		all = append(all, s)
	}
	return all
}

// baseSections name the base, and what its copy lacks.
func baseSections(name string, gaps []string) []render.Section {
	all := []render.Section{{Label: "base", Text: name}}
	for _, gap := range gaps {
		all = append(all, render.Section{Label: "missing", Text: gap})
	}
	return all
}

func brief(where string, failures []FailedScenario) (all []string) {
	for _, f := range failures {
		lines := strings.Split(f.Message, "\n")
		all = append(all, where+", "+f.Check+": "+lines[0])
		for _, line := range lines[1:min(len(lines), maxFailureLines)] {
			all = append(all, "  "+line)
		}
	}
	return all
}
