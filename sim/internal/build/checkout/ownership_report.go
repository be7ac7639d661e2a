package checkout

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/vmreplay/vmreplay/sim/internal/finding/backport"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// OK reports whether the patch series passes all checks of `vmreplay gate`.
func (o *Ownership) OK() bool { return len(o.Findings) == 0 }

// summary lists the scenarios whose verdict the patch changes.
func (p Owner) summary() string {
	switch {
	case !p.Judged:
		return "not tested: no two patch sets differ by only this patch"
	case p.Inert():
		return "nothing: inert"
	}
	var parts []string
	if len(p.Owns) > 0 {
		parts = append(parts, strings.Join(p.Owns, ", "))
	} else if len(p.Helps) > 0 {
		parts = append(parts, "alone: "+strings.Join(p.Helps, ", "))
	}
	if len(p.Breaks) > 0 {
		parts = append(parts, "breaks: "+strings.Join(p.Breaks, ", "))
	}
	return strings.Join(parts, "; ")
}

// Table writes the verdict matrix, the scenarios that each patch fixes, the bugs that remain, and the findings.
func (o *Ownership) Table(w io.Writer, options report.TableOptions) error {
	var matrix, b bytes.Buffer
	if err := report.Matrix(&matrix, o.Results, options); err != nil {
		return err
	}
	if !o.OK() { // the line before counts only runs, and all of those may be as expected
		fmt.Fprintln(&b, "the gate does not pass, for the reasons below")
	}
	if len(o.Patches) > 0 {
		fmt.Fprintln(&b)
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		fmt.Fprintln(t, "PATCH\tOWNS")
		for _, p := range o.Patches {
			fmt.Fprintf(t, "%s\t%s\n", p.Name, p.summary())
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	if !o.Remaining.IsZero() {
		fmt.Fprintf(&b, "\n%s\n", o.Remaining.Headline())
	}
	if !options.Quiet {
		b.WriteString(o.Remaining.Text())
	}
	if !o.OK() {
		fmt.Fprintln(&b)
	}
	for _, f := range o.Findings {
		fmt.Fprintf(&b, "%s: %s\n", f.Check, strings.ReplaceAll(f.Text, "\n", "\n  "))
	}
	if o.Warning != "" {
		fmt.Fprintf(&b, "\nwarning: %s\n", o.Warning)
	}
	_, err := io.WriteString(w, matrix.String()+report.Fit(b.String(), options.Width))
	return err
}

// JSON writes everything except the details of the checks.
func (o *Ownership) JSON(w io.Writer) error {
	type run struct {
		Scenario   string           `json:"scenario"`
		Set        string           `json:"set"`
		Green      bool             `json:"green"`
		Unexpected string           `json:"unexpected,omitempty"`
		Status     string           `json:"status,omitempty"`
		Hash       string           `json:"hash"`
		Warnings   []report.Warning `json:"warnings,omitempty"`
	}
	type owner struct {
		Patch  string   `json:"patch"`
		Path   string   `json:"path"`
		Owns   []string `json:"owns"`
		Helps  []string `json:"helps,omitempty"`
		Breaks []string `json:"breaks,omitempty"`
		Inert  bool     `json:"inert"`
	}
	type finding struct {
		Check string `json:"check"`
		Text  string `json:"text"`
	}
	out := struct {
		OK        bool             `json:"ok"`
		Runs      []run            `json:"runs"`
		Patches   []owner          `json:"patches"`
		Findings  []finding        `json:"findings"`
		Warning   string           `json:"warning,omitempty"`
		Remaining backport.BugList `json:"remaining,omitzero"`
	}{o.OK(), []run{}, []owner{}, []finding{}, o.Warning, o.Remaining}
	for _, r := range o.Results {
		out.Runs = append(out.Runs, run{r.Scenario, r.Variant, r.Green(), r.Unexpected, r.Status, fmt.Sprintf("%016x", r.Hash), r.Warnings})
	}
	for _, p := range o.Patches {
		out.Patches = append(out.Patches, owner{p.Name, p.Path, append([]string{}, p.Owns...), p.Helps, p.Breaks, p.Inert()})
	}
	for _, f := range o.Findings {
		out.Findings = append(out.Findings, finding{f.Check, f.Text})
	}
	return report.WriteJSON(w, out)
}

// JUnit writes a test case for each scenario and patch set, and one for each patch.
func (o *Ownership) JUnit(w io.Writer) error {
	all := append([]report.Result{}, o.Results...)
	for _, p := range o.Patches {
		all = append(all, o.caseOf(p))
	}
	return report.JUnit(w, all)
}

// caseOf converts the finding about a patch to a run result, so that reports can list it as a test
// case.
func (o *Ownership) caseOf(p Owner) report.Result {
	r := report.Result{Scenario: "every patch changes a verdict", Controller: "gate", Variant: p.Name, Path: p.Path, Verdict: report.Pass, Expected: report.Pass}
	for _, f := range o.Findings {
		if f.Check == CheckInert && f.Patch == p.Name {
			r.Verdict, r.Unexpected = report.Fail, f.Text
		}
	}
	return r
}

// Inert returns a failed result for each patch that fails the inert-patch check by changing no
// scenario's verdict, for reports that list only runs.
func (o *Ownership) Inert() []report.Result {
	var all []report.Result
	for _, p := range o.Patches {
		if r := o.caseOf(p); !r.AsExpected() {
			all = append(all, r)
		}
	}
	return all
}

// Markdown writes the same content as Table, for a pull request comment or a job summary.
func (o *Ownership) Markdown(w io.Writer) error {
	var b bytes.Buffer
	if err := report.MarkdownMatrix(&b, o.Results); err != nil {
		return err
	}
	if len(o.Patches) > 0 {
		fmt.Fprint(&b, "\n| Patch | Owns |\n|---|---|\n")
	}
	for _, p := range o.Patches {
		fmt.Fprintf(&b, "| %s | %s |\n", p.Name, p.summary())
	}
	if !o.Remaining.IsZero() {
		fmt.Fprintf(&b, "\n%s\n%s", report.MarkdownText(o.Remaining.Headline()), o.Remaining.Markdown())
	}
	if o.OK() {
		fmt.Fprint(&b, "\nAll verdicts are as expected.\n")
	} else {
		fmt.Fprintln(&b)
	}
	for _, f := range o.Findings {
		first, _, _ := strings.Cut(f.Text, "\n")
		fmt.Fprintf(&b, "- **%s**: %s\n", f.Check, strings.ReplaceAll(first, "|", "\\|"))
	}
	for _, w := range o.scenarioWarnings() {
		fmt.Fprintf(&b, "\nWarning: %s\n", report.MarkdownText(fmt.Sprintf("%s:%d:%d: %s", w.File, w.Line, w.Column, w.Message)))
	}
	if o.Warning != "" {
		fmt.Fprintf(&b, "\nWarning: %s\n", o.Warning)
	}
	_, err := w.Write(b.Bytes())
	return err
}

// scenarioWarnings returns the warnings of all runs, each once.
func (o *Ownership) scenarioWarnings() (all []report.Warning) {
	for _, r := range o.Results {
		for _, w := range r.Warnings {
			if !slices.Contains(all, w) {
				all = append(all, w)
			}
		}
	}
	return all
}
