package console

import (
	"fmt"
	"strings"
	"testing"
)

func TestEndingKeepsAShortOutputWhole(t *testing.T) {
	var e Ending
	var stdout, stderr strings.Builder
	fmt.Fprintln(e.Hold(&stdout), "--- FAIL")
	fmt.Fprintln(e.Hold(&stderr), "a log line")
	if err := e.Release(&stderr, "unused"); err != nil || stdout.String() != "--- FAIL\n" || stderr.String() != "a log line\n" {
		t.Errorf("got %q, %q and %v", &stdout, &stderr, err)
	}
}

func TestEndingKeepsTheLastWholeLinesOfALongOutput(t *testing.T) {
	var e Ending
	var out, notices strings.Builder
	for range 100 {
		fmt.Fprint(e.Hold(&out), strings.Repeat("a log line\n", 1000))
	}
	fmt.Fprintln(e.Hold(&out), "--- FAIL")
	if err := e.Release(&notices, "--verbose prints all"); err != nil {
		t.Fatal(err)
	}
	got := out.String()
	if len(got) > endingBytes || !strings.HasPrefix(got, "a log line\n") || !strings.HasSuffix(got, "line\n--- FAIL\n") {
		t.Errorf("got %d bytes that begin with %.20q", len(got), got)
	}
	if want := "vmreplay: the first 1051 KiB of the suite's output are left out: --verbose prints all\n"; notices.String() != want {
		t.Errorf("got %q, want %q", &notices, want)
	}
}
