package render

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// play sends the notices of a small search to a screen, and returns what the screen prints.
func play(s *Screen, end func()) string {
	var out strings.Builder
	s.Out, s.OnProgress = &out, func(string) {}
	log := &Log{OnNotice: s.Notify}
	log.Notify(Program, "cmd")
	log.Notify(Program, "cmd")
	log.Notify(Added, "Secret label")
	log.Notify(Ran, "gear-created")
	log.Notify(Skipped, "gear-deleted", "a reason")
	log.Notify(Skipped, "gear-edited")
	log.Notify(Warning, "look", "here")
	end()
	return out.String()
}

func TestACalmScreenSavesWhatItLeavesOut(t *testing.T) {
	summary := &Summary{Next: []string{"go on"}, Sections: []Section{{Label: "result", Text: "one", Details: []string{"two"}, Role: Outcome}}}
	var saved string
	calm, verbose := &Screen{Calm: true, Save: func(log string) (string, error) { saved = log; return "try.log", nil }}, &Screen{}
	const want = `program    cmd
warning    look
  here

result     one
  two

done       nothing was found (0 scenarios, 0 schedules)
skipped    (1 of 2) gear-deleted
details    try.log
next       go on
`
	if diff := cmp.Diff(want, play(calm, func() { calm.Conclude(summary) })); diff != "" {
		t.Errorf("the screen differs:\n%s", diff)
	}
	if diff := cmp.Diff(play(verbose, func() { verbose.Conclude(summary) }), saved); diff != "" {
		t.Errorf("the log differs from a screen that shows everything:\n%s", diff)
	}
}

func TestACalmScreenWithoutALog(t *testing.T) {
	s := &Screen{Calm: true, Save: func(string) (string, error) { return "", errors.New("the disk is full") }}
	if got := play(s, func() { s.Close("") }); !strings.Contains(got, "details    --verbose prints them") {
		t.Errorf("got\n%s", got)
	}
}

func TestACalmScreenRevealsWhatMayExplainAnError(t *testing.T) {
	s := &Screen{Calm: true}
	if got := play(s, s.Reveal); !strings.HasSuffix(got, "added      Secret label\nskipped    gear-deleted\n  a reason\nskipped    gear-edited\n") {
		t.Errorf("got\n%s", got)
	}
}
