package main

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/report"
)

// reportUses tells the user what the controllers of the command have used of the machine. It also does so
// after an error, whose cause may be a variable that the operator did not get.
func (a *app) reportUses() {
	uses := a.uses.Close()
	show := func(label string, texts []string) {
		for _, text := range texts {
			fmt.Fprint(a.err, report.Fit(report.Printable(render.Section{Label: label, Text: text}.String()), a.layout().Width))
		}
	}
	if !a.quiet {
		show("isolation", uses.Notes())
	}
	show("warning", uses.Warnings())
}
