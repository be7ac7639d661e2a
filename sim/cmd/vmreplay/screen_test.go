package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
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

func TestTryHasACalmScreen(t *testing.T) {
	for _, test := range []struct {
		name, mistake, sample string
		code                  int
		gap, next             string
	}{
		{"a finding", "hasty", "", exitFailed, "guessed    1 input", "vmreplay show "},
		{"no finding", "", "", exitOK, "1 of 1 kind exercised", "vmreplay init "},
		{"nothing exercised", "", "{size: 1, color: blue}", exitInconclusive, "untested   not exercised: Widget", "put a working Widget"},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := newRepository(t, test.mistake)
			if test.sample != "" {
				r.sample(test.sample)
			}
			code, out, _ := callCalmly(t, "try", r.dir, "--jobs", "1", "--histories", "0", "--budget", "1")
			head, _, _ := strings.Cut(out, "\n\n")
			_, summary, _ := strings.Cut(out, "\ndone       ")
			_, next, _ := strings.Cut(summary, "\nnext       ")
			if code != test.code || strings.Count(head, "\n") > 7 || strings.Count(summary, "\n") > finding.MaxSummaryLines || !strings.Contains(summary, test.gap) {
				t.Errorf("want exit code %d, a few lines, and a brief summary with %q, got %d\n%s", test.code, test.gap, code, out)
			}
			if next == "" || !strings.HasPrefix(next, test.next) || strings.Count(next, "\n") != 1+strings.Count(next, "\n           ") {
				t.Errorf("want one last step that starts with %q, got %q", test.next, next)
			}
			if ran := "ran        widget-created"; strings.Contains(out, ran) || !strings.Contains(savedLog(t, out), ran) {
				t.Errorf("want %q only in the log", ran)
			}
		})
	}
}

func TestProgressIsSparseInALog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		p := &pulse{w: &log, began: time.Now(), heard: time.Now()}
		p.report("searching")
		for range 600 {
			time.Sleep(time.Second)
			p.beat(time.Now())
		}
		if got := log.String(); strings.Count(got, "\n") != 8 || !strings.HasPrefix(got, "working    9s: searching\nworking    18s: searching\n") {
			t.Errorf("want eight lines in ten minutes, got\n%s", got)
		}
	})
}
