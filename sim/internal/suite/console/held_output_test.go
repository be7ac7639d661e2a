package console

import (
	"fmt"
	"strings"
	"testing"
)

func TestHeldOutputKeepsAShortOutputWhole(t *testing.T) {
	var h HeldOutput
	var stdout, stderr strings.Builder
	fmt.Fprintln(h.Hold(&stdout), "--- FAIL")
	fmt.Fprintln(h.Hold(&stderr), "a log line")
	if err := h.Release(&stderr, "unused"); err != nil || stdout.String() != "--- FAIL\n" || stderr.String() != "a log line\n" {
		t.Errorf("got %q, %q and %v", &stdout, &stderr, err)
	}
}

func TestHeldOutputKeepsTheLastWholeLinesOfALongOutput(t *testing.T) {
	var h HeldOutput
	var out, notices strings.Builder
	for range 100 {
		fmt.Fprint(h.Hold(&out), strings.Repeat("a log line\n", 1000))
	}
	fmt.Fprintln(h.Hold(&out), "--- FAIL")
	if err := h.Release(&notices, "--verbose prints all"); err != nil {
		t.Fatal(err)
	}
	got := out.String()
	if len(got) > maxHeldBytes || !strings.HasPrefix(got, "a log line\n") || !strings.HasSuffix(got, "line\n--- FAIL\n") {
		t.Errorf("got %d bytes that begin with %.20q", len(got), got)
	}
	if want := "vmreplay: the first 1051 KiB of the suite's output are left out: --verbose prints all\n"; notices.String() != want {
		t.Errorf("got %q, want %q", &notices, want)
	}
}
