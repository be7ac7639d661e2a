package main

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// --for lifts the default budget, but never one that the user has given.
func TestTimeLimitLiftsOnlyTheDefaultBudget(t *testing.T) {
	const byDefault = 200
	for flags, want := range map[string]int{
		"":                      byDefault,
		"--for 0":               byDefault,
		"--for 1ns":             explore.Unlimited,
		"--budget 7":            7,
		"--for 1m --budget 7":   7,
		"--for 1m --budget 200": byDefault,
	} {
		a, c, s := &cli.App{T: t, Out: &terminal.Output{Writer: io.Discard}}, &cobra.Command{}, &explore.Session{}
		a.SearchFlags(c, s, byDefault, new(string))
		if err := c.ParseFlags(strings.Fields(flags)); err != nil {
			t.Fatal(err)
		}
		if err := a.PrepareSearch(c, s); err != nil || s.Options.Budget != want {
			t.Errorf("%q: got the budget %d and the error %v, want %d", flags, s.Options.Budget, err, want)
		}
	}
}
