package report

import (
	"fmt"
	"io"
	"strings"
)

// Explain writes the details of unexpected results, and of all failures if o.Verbose is set. Each
// ends with its replay command.
func Explain(w io.Writer, rs []Result, o TableOptions) error {
	p := &printer{options: o}
	p.explain(rs, o)
	return p.flush(w)
}

func (p *printer) explain(rs []Result, o TableOptions) {
	for _, r := range rs {
		if !r.AsExpected() || o.Verbose && !r.Green() {
			p.line("")
			p.details(r)
		}
	}
}

// details writes everything about one result. The last line is its replay command.
func (p *printer) details(r Result) {
	title := r.title() + ": " + outcome(r)
	if !r.AsExpected() {
		title = unexpected + " " + title
	}
	p.block(0, title)
	for _, text := range explanations(r) {
		p.block(2, text)
	}
	for _, text := range scheduleText(r) {
		p.block(2, text)
	}
	if replay := OneLine(r.Replay); replay != "" {
		p.line("  " + replay)
	}
}

// outcome returns a text such as "fail, expected pass". For a run without a verdict it starts with
// the status.
func outcome(r Result) string {
	got := OneLine(r.Verdict)
	switch {
	case r.Status == Nondeterministic || r.Status == Hung:
		return r.Status + ", expected " + OneLine(r.Expected)
	case r.IsUntested:
		return untested + ", expected " + OneLine(r.Expected)
	case r.Status != "":
		got += " (" + OneLine(r.Status) + ")"
	}
	switch {
	case r.Verdict != r.Expected:
		return got + ", expected " + OneLine(r.Expected)
	case r.Unexpected != "":
		return got + ", but not as expected"
	}
	return got + " as expected"
}

// explanations returns the texts that explain a result, most useful first: why the verdict is
// unexpected, which checks failed, and further details.
func explanations(r Result) []string {
	var all []string
	if r.Unexpected != "" {
		all = append(all, r.Unexpected)
	}
	if r.KnownBug != "" {
		all = append(all, r.KnownBug)
	}
	for _, c := range r.Checks {
		if !c.OK {
			all = append(all, c.text())
		}
	}
	if r.Parting != nil {
		all = append(all, "where the runs part: "+r.PartingText())
	}
	if !r.AsExpected() {
		all = append(all, warningLines(r.Warnings)...)
	}
	if strings.TrimSpace(r.Detail) != "" {
		all = append(all, r.Detail)
	}
	return all
}

// scheduleText lists the injected faults.
func scheduleText(r Result) []string {
	if len(r.Schedule) == 0 {
		return nil
	}
	return []string{"faults:\n" + strings.Join(r.Schedule, "\n")}
}

// text formats a check as "file:line:column: name: message (at 1m1s)". The time is appended to the
// first line of the message.
func (c Check) text() string {
	first, rest, _ := strings.Cut(c.Message, "\n")
	text := fmt.Sprintf("%s: %s (at %s)", OneLine(c.Name), first, c.At)
	if c.File != "" {
		text = fmt.Sprintf("%s:%d:%d: %s", OneLine(c.File), c.Line, c.Column, text)
	}
	if rest != "" {
		text += "\n" + rest
	}
	return text
}
