package render

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTheAnswerComesFirst(t *testing.T) {
	summary := &Summary{Lead: "sync behaves differently", Next: []string{"go on"}, Sections: []Section{
		{Label: "example 1", Text: "one", Details: []string{"two"}, Role: Outcome},
		{Label: "limits", Text: "reached"},
		{Label: "coverage", Text: "half", Role: Background},
	}}
	var saved string
	s := &Screen{Calm: true, AnswerFirst: true, Save: func(log string) (string, error) {
		saved = log
		return "diff.log", nil
	}}
	got := play(s, func() {
		s.Notify(QuestionNotice(&Question{Text: "unrelated"}))
		s.Notify(QuestionNotice(&Question{Text: "blocking"}))
		s.Print("\n1. A finding\n\n")
		s.Notify(Notice{Topic: Configure, Text: "try --write"})
		s.Withdraw([]Question{{Text: "unrelated"}})
		s.Conclude(summary)
	})
	const want = `done       sync behaves differently; nothing was found

example 1  one
  two

1. A finding

question   blocking

program    cmd
warning    look
  here
limits     reached
skipped    (1 of 2) gear-deleted
details    diff.log
next       go on
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the screen differs:\n%s", diff)
	}
	if !strings.Contains(saved, "unrelated") || !strings.Contains(saved, "half") {
		t.Errorf("want everything in the log, got\n%s", saved)
	}
}

func TestAnErrorRevealsWhatWaitedForTheAnswer(t *testing.T) {
	s := &Screen{Calm: true, AnswerFirst: true}
	s.Print("1. A finding\n")
	if got := play(s, s.Reveal); !strings.Contains(got, "warning    look") || !strings.Contains(got, "1. A finding") {
		t.Errorf("got\n%s", got)
	}
}
