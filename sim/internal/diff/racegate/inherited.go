package racegate

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// This file asks the base about the failures of a round before the search analyses them. In a suite with old races, nearly all
// failures are old, and their analyses would take most of the time. A failure that remains in doubt here is only analysed, and
// judge.go then compares its race with more care.

// baseFilter returns the filter for a search of the suite. It returns nil if a failure of the base proves nothing, because the user
// then needs the ID of each race to accept it.
func (j *suiteJudge) baseFilter(ctx context.Context) races.BaseFilter {
	if j.baseDoubt != "" {
		return nil
	}
	return func(failures []races.RoundFailure) []bool {
		j.log.beginStep("comparing the failures of the search with %s", j.change.base.Revision)
		round := &roundOnBase{judge: j, last: failures[len(failures)-1], runs: map[*earlierSuite]*suite.SuiteResult{}}
		isOld := make([]bool, len(failures))
		for i, f := range failures {
			isShared, err := round.has(ctx, f)
			isOld[i] = isShared && err == nil // the comparison of the analysed race reports an error that lasts
		}
		return isOld
	}
}

// A roundOnBase repeats one round on the base.
type roundOnBase struct {
	judge *suiteJudge
	// last is the round's last failure, whose schedule has the faults of all others too.
	last races.RoundFailure
	// runs holds the run of each suite of the base. There are several only if the change has moved tests.
	runs map[*earlierSuite]*suite.SuiteResult
}

// has reports whether the round's faults fail the same assertion of the same test on the base, and are the only reason.
func (round *roundOnBase) has(ctx context.Context, f races.RoundFailure) (bool, error) {
	if ctx.Err() != nil || f.Failure.DataRace != nil {
		return false, ctx.Err()
	}
	j := round.judge
	base := j.baseOf(ctx, f.Test)
	if base.suite == nil {
		return false, nil
	}
	if round.runs[base] == nil {
		_, r, err := j.runOn(ctx, base, raceOf(round.last, round.last.Schedule))
		if err != nil {
			return false, err
		}
		round.runs[base] = r
	}
	failing := seenRace{raceOf(f, f.Schedule), sitesIn(j.head.Module, f.Faulted)}
	renamed := withNames(failing.Race, base.formerTests)
	name := renamed.Test.Name
	pair := racePair{race: failing, earlier: base}
	r := round.runs[base]
	if !runquery.FailsIn(r, name) || !pair.failsAlike(r.Test(name).Failure) {
		return false, nil
	}
	plain, err := j.plainRun(ctx, base.suite)
	if err != nil || runquery.FailsIn(plain, name) { // a test that is broken on the base has no race there
		return false, err
	}
	old, err := j.relate(ctx, pair, seenRace{renamed, sitesIn(base.suite.Module, r.Test(name))})
	switch {
	case err != nil:
		return false, err
	case len(old.shared) == len(failing.sites):
		return true, nil
	case len(old.shared) == 0:
		return false, nil
	}
	return j.passesWithout(ctx, failing, old.shared)
}

// passesWithout reports whether a failing test of the working tree passes without some of its faults. The remaining ones are at lines
// that the change has added, and could otherwise hide a new race behind the old one.
func (j *suiteJudge) passesWithout(ctx context.Context, failing seenRace, removed []faultSite) (bool, error) {
	rest := *failing.Race
	rest.Schedule = failing.Schedule.WithOnly(failing.faultsApartFrom(removed))
	r, err := j.runRace(ctx, j.head, &rest)
	if err != nil {
		return false, err
	}
	return r.HasVerdict() && r.Test(rest.Test.Name) != nil && !runquery.FailsIn(r, rest.Test.Name), nil
}

// faultsApartFrom returns the faults of the race's schedule that are not at some places.
func (s seenRace) faultsApartFrom(removed []faultSite) []races.PlacedFault {
	return slices.DeleteFunc(s.Schedule.PlacedFaults(), func(f races.PlacedFault) bool {
		return slices.ContainsFunc(s.sites, func(site faultSite) bool {
			return site.test == s.Schedule.Entries[f.Entry].Name && site.point == f.Point && hasSite(removed, site)
		})
	})
}
