package render

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// defers reports whether the screen prints nothing but progress before the summary.
func (s *Screen) defers() bool { return s.Calm && s.AnswerFirst }

// Withdraw leaves some questions to the log, unless they have been printed.
func (s *Screen) Withdraw(questions []Question) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deferred = slices.DeleteFunc(s.deferred, func(n Notice) bool {
		return n.Topic == QuestionTopic && slices.ContainsFunc(questions, func(q Question) bool { return QuestionNotice(&q).String() == n.String() })
	})
}

// writeAnswer prints the headline, the outcomes, the findings, the questions, what ran, the caveats and the next step. The caller
// holds the lock.
func (s *Screen) writeAnswer(summary *Summary, gaps []Section, details string) {
	s.write(Section{Label: string(Done), Text: summary.Headline()}.Shortened(s.Layout, MaxSummaryLines) + "\n")
	for _, section := range summary.Sections {
		if section.Role == Outcome {
			s.write(report.Fit(section.String(), s.Layout.Width))
		}
	}
	s.writeFindings()
	for _, n := range s.deferred {
		if n.Topic == QuestionTopic {
			s.write("\n" + s.whole(n))
		}
	}
	s.write("\n")
	s.writeSubject()
	for _, n := range s.deferred {
		if treatments[n.Topic].whole && n.Topic != QuestionTopic && n.Topic != Repository {
			s.write(s.whole(n))
		}
	}
	s.deferred = nil
	for _, section := range summary.briefSections() {
		if section.Role == Caveat {
			s.write(section.Shortened(s.Layout, noticeLines))
		}
	}
	for _, section := range onePerLabel(gaps) {
		if section.Label != string(Configure) { // that advice is about try
			s.write(section.Shortened(s.Layout, 1))
		}
	}
	s.write(detailsSection(details).String())
	if len(summary.Next) > 0 {
		s.write(Section{Label: string(Next), Text: summary.Next[0]}.Shortened(s.Layout, noticeLines+1))
	}
}

// writeSubject says what was compared, with the latest notice of each topic.
func (s *Screen) writeSubject() {
	latest := map[Topic]Notice{}
	for _, n := range s.deferred {
		latest[n.Topic] = n
	}
	for _, topic := range []Topic{Base, Program, Samples} {
		if n, has := latest[topic]; has {
			s.write(n.section().Shortened(s.Layout, 1))
		}
	}
}

func (s *Screen) writeFindings() {
	for _, text := range s.findings {
		s.write(text)
	}
	s.findings = nil
}
