//go:build linux

package main

import (
	"fmt"
	"io"
)

// A table prints each row at once, and keeps its notes for the end.
type table struct {
	out   io.Writer
	notes []string
}

// shownDifferences limits the notes of a case, because one failed set-up changes every verdict.
const shownDifferences = 10

func (t *table) printHeader() {
	fmt.Fprintln(t.out, "| Case | `go test`: wall s, CPU s, MB | `vmreplay test` | Times faster | Equal verdicts |\n|---|---|---|---|---|")
}

func (t *table) printCase(title string, stock, simulated result) {
	equal, differences := compare(stock.verdicts, simulated.verdicts)
	agreement := fmt.Sprintf("%d of %d", equal, equal+len(differences))
	if stock.exitCode != 0 || simulated.exitCode != 0 {
		agreement += fmt.Sprintf("; exit codes %d and %d", stock.exitCode, simulated.exitCode)
	}
	faster := ratio(stock.wall.Seconds(), simulated.wall.Seconds())
	fmt.Fprintf(t.out, "| %s | %s | %s | %s | %s |\n", title, stock.figures(), simulated.figures(), faster, agreement)
	for _, difference := range differences[:min(len(differences), shownDifferences)] {
		t.note("Case %q: %s.", title, difference)
	}
}

func (t *table) printTimes(title string, stock, simulated float64) {
	fmt.Fprintf(t.out, "| %s | %.2f | %.2f | %s | |\n", title, stock, simulated, ratio(stock, simulated))
}

func ratio(stock, simulated float64) string {
	if simulated == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f", stock/simulated)
}

func (t *table) note(format string, args ...any) {
	t.notes = append(t.notes, fmt.Sprintf(format, args...))
}

func (t *table) printNotes() {
	fmt.Fprintln(t.out)
	for _, note := range t.notes {
		fmt.Fprintln(t.out, "-", note)
	}
}
