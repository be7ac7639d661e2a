package main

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
			p := &pulse{w: &screen, terminal: isTerminal, began: time.Now()}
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
			p.stop()
			beats(5)
			if screen.String() != want {
				t.Errorf("terminal %v: expected %q, found %q", isTerminal, want, screen.String())
			}
		})
	}
}
