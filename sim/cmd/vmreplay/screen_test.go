package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

var detailsLine = regexp.MustCompile(`(?m)^details    (.*\.log)$`)

// savedLog returns the log that a calm screen names, or "".
func savedLog(t *testing.T, screen string) string {
	t.Helper()
	match := detailsLine.FindStringSubmatch(screen)
	if match == nil {
		return ""
	}
	if rest, inHome := strings.CutPrefix(match[1], "~"); inHome {
		return readFile(t, os.Getenv("HOME")+rest)
	}
	return readFile(t, match[1])
}

// tryCalmly is try for a search whose screen must be brief, with gap in its summary and one last step that starts with
// step. It returns the log that the screen names.
func (r *repository) tryCalmly(flags string, want int, gap, step string) string {
	t := r.t
	t.Helper()
	code, out, _ := callCalmly(t, append([]string{"try", r.dir, "--jobs", "1", "--histories", "0"}, strings.Fields(flags)...)...)
	head, _, _ := strings.Cut(out, "\n\n")
	_, summary, _ := strings.Cut(out, "\ndone       ")
	_, next, _ := strings.Cut(summary, "\nnext       ")
	if code != want || strings.Count(head, "\n") > 7 || strings.Count(summary, "\n") > render.MaxSummaryLines || !strings.Contains(summary, gap) {
		t.Errorf("want exit code %d, a few lines, and a brief summary with %q, got %d\n%s", want, gap, code, out)
	}
	if next == "" || !strings.HasPrefix(next, step) || strings.Count(next, "\n") != 1+strings.Count(next, "\n           ") {
		t.Errorf("want one last step that starts with %q, got %q", step, next)
	}
	log := savedLog(t, out)
	if ran := "ran        widget-created"; strings.Contains(out, ran) || !strings.Contains(log, ran) {
		t.Errorf("want %q only in the log", ran)
	}
	return log
}

// TestAFindingIsReplayedByItsID checks the screen with a finding, and TestTryGivesEveryScenarioAQuickPassFirst without.
func TestTryHasACalmScreenIfNothingIsExercised(t *testing.T) {
	r := newSmallRepository(t, "")
	r.sample("{size: 1, color: blue}")
	r.tryCalmly("--budget 1", exitInconclusive, "untested   not exercised: Widget", "answer the question above")
}
