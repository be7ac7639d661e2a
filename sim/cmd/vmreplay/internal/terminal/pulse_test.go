package terminal

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestPulse(t *testing.T) {
	for isTerminal, want := range map[bool]string{
		true:  "first\n\rstill working after 6s; Ctrl-C stops\x1b[K\rstill working after 9s; Ctrl-C stops\x1b[K\r\x1b[Ksecond\n",
		false: "first\nstill working after 9s; Ctrl-C stops\nsecond\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			var screen strings.Builder
			p := &Pulse{w: &screen, terminal: isTerminal, began: time.Now()}
			beats := func(n int) {
				for range n {
					time.Sleep(3 * time.Second)
					p.beat(time.Now())
				}
			}
			fmt.Fprintln(heard{&screen, p}, "first")
			beats(3)
			fmt.Fprintln(heard{&screen, p}, "second")
			beats(1)
			p.Stop()
			beats(5)
			if screen.String() != want {
				t.Errorf("terminal %v: expected %q, found %q", isTerminal, want, screen.String())
			}
		})
	}
}

func TestProgressIsSparseInALog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		p := &Pulse{w: &log, began: time.Now(), heard: time.Now()}
		p.Report("searching")
		for range 600 {
			time.Sleep(time.Second)
			p.beat(time.Now())
		}
		if got := log.String(); strings.Count(got, "\n") != 8 || !strings.HasPrefix(got, "working    9s: searching\nworking    18s: searching\n") {
			t.Errorf("want eight lines in ten minutes, got\n%s", got)
		}
	})
}
