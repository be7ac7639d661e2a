package render

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// A treatment says what a calm screen does with the notices of a topic. With the zero value, only the log has them.
type treatment struct {
	// whole prints each notice with its details.
	whole bool
	// first is how many notices are printed in short form.
	first int
	// progress makes each notice the text of the progress line.
	progress bool
	// summarized gives the topic one line in the summary.
	summarized bool
}

var treatments = map[Topic]treatment{
	// What runs. A better installation is introduced a second time.
	Repository: {whole: true},
	Base:       {first: 1},
	Program:    {first: 1},
	Installed:  {first: 2},
	Companion:  {first: 3},
	Samples:    {first: 2},
	RBAC:       {first: 1},
	Replaced:   {first: 2},
	Kept:       {first: 2},

	// What the user must act on, or has asked for.
	QuestionTopic: {whole: true},
	Warning:       {whole: true},
	Blocked:       {whole: true},
	Unused:        {whole: true},
	Shards:        {whole: true},
	Wrote:         {whole: true},
	Done:          {whole: true},
	Next:          {whole: true},

	Searching: {progress: true},
	Searched:  {progress: true},
	Ran:       {progress: true},

	Missing:   {summarized: true},
	Skipped:   {summarized: true},
	Upgrades:  {summarized: true},
	Configure: {summarized: true},
}

// noticeLines is the most lines that a notice has in short form.
const noticeLines = 2

// A Screen prints the notices, the findings and the summary of a command. A calm screen shows only what runs, the
// warnings, the findings and a brief summary, and saves everything in a log.
type Screen struct {
	Out    io.Writer
	Layout Layout
	// Calm is false for a screen that shows everything. The remaining fields apply only to a calm one.
	Calm bool
	// AnswerFirst holds everything back until Conclude, which begins with the headline.
	AnswerFirst bool
	// OnProgress receives the text of the progress line.
	OnProgress func(text string)
	// Save stores the log, and returns the path to show for it.
	Save func(log string) (path string, _ error)

	mu    sync.Mutex
	log   strings.Builder
	shown map[Topic][]string
	// held are the notices that were not printed, except those of the progress.
	held []Notice
	// deferred and findings are what AnswerFirst has kept from being printed at once.
	deferred []Notice
	findings []string
	// afterBlank is true if the last line on the screen is empty.
	afterBlank bool
}

// write prints a text. Each finding comes between empty lines, so two in a row share one.
func (s *Screen) write(text string) {
	if s.afterBlank {
		text = strings.TrimPrefix(text, "\n")
	}
	if text != "" {
		fmt.Fprint(s.Out, text)
		s.afterBlank = strings.HasSuffix(text, "\n\n")
	}
}

// Notify shows a notice, or holds it back.
func (s *Screen) Notify(n Notice) {
	s.mu.Lock()
	defer s.mu.Unlock()
	full, t := report.Printable(n.String()), treatments[n.Topic]
	s.log.WriteString(full)
	if s.defers() && (t.whole || t.first > 0) {
		s.deferred = append(s.deferred, n)
		return
	}
	if n.Topic == QuestionTopic { // like a finding, a question stands apart
		s.write("\n")
	}
	switch shown := s.shown[n.Topic]; {
	case !s.Calm:
		s.write(full)
	case t.whole:
		s.write(s.whole(n))
	case t.progress:
		s.OnProgress(string(n.Topic) + " " + n.Text)
	case slices.Contains(shown, n.Text):
	case len(shown) < t.first:
		if s.shown == nil {
			s.shown = map[Topic][]string{}
		}
		s.shown[n.Topic] = append(shown, n.Text)
		s.write(n.section().Shortened(s.Layout, noticeLines))
	default:
		s.held = append(s.held, n)
	}
}

// whole renders a notice with its details.
func (s *Screen) whole(n Notice) string {
	return report.Fit(report.Printable(n.prose()), s.Layout.Width) + report.Printable(n.listing())
}

// Print shows a text, such as a finding.
func (s *Screen) Print(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log.WriteString(text)
	if s.defers() {
		s.findings = append(s.findings, text)
		return
	}
	s.write(text)
}

// Conclude shows the summary of a search.
func (s *Screen) Conclude(summary *Summary) {
	s.end("\n"+summary.Render(s.Layout), func(gaps []Section, details string) (text string) {
		if s.defers() {
			s.writeAnswer(summary, gaps, details)
			return ""
		}
		for _, section := range summary.Sections {
			if section.Role == Outcome {
				text += report.Fit(section.String(), s.Layout.Width)
			}
		}
		if text != "" {
			text = "\n" + text
		}
		brief := *summary
		brief.Condensed = slices.Concat(summary.Condensed, gaps)
		return text + "\n" + brief.Brief(s.Layout, details)
	})
}

// Close shows the last text of a command that has no summary.
func (s *Screen) Close(last string) {
	s.end(last, func(gaps []Section, details string) (text string) {
		for _, section := range onePerLabel(gaps) {
			text += section.Shortened(s.Layout, noticeLines)
		}
		return text + detailsSection(details).String() + last
	})
}

// end prints full, or on a calm screen saves the log with it and prints what brief returns.
func (s *Screen) end(full string, brief func(gaps []Section, details string) string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.Calm {
		s.write(full)
		return
	}
	var gaps []Section
	for _, n := range s.held {
		if treatments[n.Topic].summarized {
			gaps = append(gaps, n.section())
		}
	}
	s.held = nil
	details, err := s.Save(s.log.String() + full)
	if err != nil { // the verdict does not depend on the log
		details = "--verbose prints them; the cache cannot be written"
	}
	s.write(brief(WithRole(Background, gaps), details))
}

// Reveal prints the notices that were held back. A command calls it before an error, which they may explain.
func (s *Screen) Reveal() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.deferred {
		s.write(s.whole(n))
	}
	s.deferred = nil
	s.writeFindings()
	for _, n := range s.held {
		s.write(report.Fit(n.String(), s.Layout.Width))
	}
	s.held = nil
}
