package pipeline

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// RecordDemands records the user's scenarios, and the work that --kind and --upgrade-from name. A search that chooses such work
// itself may leave some out and say so, but work that the user has named must run. The result needs its summary.
func RecordDemands(p *Pipeline, result *explore.SessionResult) {
	if p.Scope.Interrupted() { // the command records the interrupt
		return
	}
	result.RequireTested(p.ProjectFiles.Untested)
	result.RequireReached()
	o := p.Options
	c := Conclude(p)
	hasOwnThreshold := o.Cover.Minimum != nil
	if len(o.Choice.Kinds) > 0 && !hasOwnThreshold && c.exercised() {
		requireKinds(result, o.Choice.Kinds, c.Covered().NotExercised())
	}
	if from := o.Upgrade.From; from != "" && from != NoUpgrade {
		requireUpgrade(result, from, p.takeovers)
	}
}

func requireKinds(result *explore.SessionResult, named, notExercised []string) {
	untested := slices.DeleteFunc(notExercised, func(kind string) bool {
		return !slices.ContainsFunc(named, func(name string) bool { return strings.EqualFold(name, kind) })
	})
	outcome := verdict.Passed
	if len(untested) > 0 {
		outcome = verdict.Unfinished
	}
	result.Require("--kind", outcome, "--kind: expected each kind to be exercised, found that no run exercised "+render.Listed(untested)+"; --min-coverage sets a threshold instead")
}

func requireUpgrade(result *explore.SessionResult, from string, takeovers int) {
	outcome := verdict.Passed
	if takeovers == 0 {
		outcome = verdict.Unfinished
	}
	result.Require("--upgrade-from", outcome, "--upgrade-from: expected a run that takes over from "+from+", found none; the line about the upgrade says why")
}
