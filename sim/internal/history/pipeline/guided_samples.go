package pipeline

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// ownsLine reports whether the controller of a kind is the only one that can log some line of the report.
func (g *Guide) ownsLine(kind string) bool {
	return slices.ContainsFunc(g.owners, func(o directed.Owners) bool { return o.Kind() == kind })
}

// sortSamples moves the samples of the kinds that own a line to the front. The stages know a sample by its address, so
// no sample may have run yet, unless they are in this order already.
func (g *Guide) sortSamples(samples []discover.Sample) {
	var first, rest []discover.Sample
	for _, sample := range samples {
		if g.ownsLine(sample.GetKind()) {
			first = append(first, sample)
		} else {
			rest = append(rest, sample)
		}
	}
	copy(samples, append(first, rest...))
}

// idleOwners returns the owners that have run in none of some runs.
func (g *Guide) idleOwners(runs []*run.Result) []directed.Owners {
	return slices.DeleteFunc(slices.Clone(g.owners), func(o directed.Owners) bool { return o.RanIn(runs) })
}

// keepNearestSamples skips the samples that the report does not seem to be about. It keeps the kinds that own a line,
// those that the report names, and those whose creation comes nearest. Getting a sample to run takes many runs, so if
// the first two groups make all owners run, the other samples are not even tried.
func (gd *GuidedStrategy) keepNearestSamples(t *loop.T) error {
	samples, goal := gd.Subject.Operator.Samples, gd.guide.Search.Goal
	runs := make([]*run.Result, len(samples))
	var kinds, left []string
	for i := range samples {
		kind := samples[i].GetKind()
		kinds = append(kinds, kind)
		if gd.guide.ownsLine(kinds[0]) && len(gd.guide.idleOwners(runs)) == 0 && !gd.guide.ownsLine(kind) && !goal.Names(kind) {
			continue
		}
		a, err := gd.Chooser.FirstAttempt(t, &samples[i])
		if err != nil || gd.Scope.Interrupted() {
			return err
		}
		runs[i] = a.Result
		gd.warnOfIdleOwner(kind, runs, a.Shortfall())
	}
	for i, relevant := range goal.Relevant(kinds, runs) {
		_, tried := gd.Chooser.Attempts[&samples[i]]
		if !tried || !relevant && !gd.guide.ownsLine(kinds[i]) {
			gd.Subject.Skipped[&samples[i]] = true
			left = append(left, kinds[i])
		}
	}
	if len(left) > 0 {
		gd.Log.Notifyf(render.Skipped, "%s, which the report does not seem to be about; --kind selects other kinds", strings.Join(left, ", "))
	}
	return nil
}

// canSelect reports whether --kind would add a sample of a kind to the search. The manifests of a report replace all samples.
func (gd *GuidedStrategy) canSelect(kind string) bool {
	samples := gd.Subject.Operator.Samples
	for i := range samples {
		if samples[i].GetKind() == kind && !gd.Subject.Skipped[&samples[i]] {
			return false
		}
	}
	_, served := gd.Subject.Operator.KindCalled(kind)
	return served && len(gd.Subject.Choice.Reported) == 0
}

// warnOfIdleOwner says at once if the controller that owns a line has not run for the sample of its own kind. why
// describes the run of that sample.
func (gd *GuidedStrategy) warnOfIdleOwner(kind string, runs []*run.Result, why []string) {
	for _, o := range gd.guide.idleOwners(runs) {
		if o.Kind() == kind && gd.Log.FirstTime(o.Names()) {
			gd.Log.Notify(render.Warning, o.Names()+", which logs the line at "+o.Line+", does not run for the sample "+kind, why...)
		}
	}
}

// ownersCanRun reports whether a search can reach the report's lines, after all samples and modes have been created.
// It cannot if a controller that owns a line has not run, although a sample of its kind was tried. A controller
// without a sample, such as one for Nodes, may still run in a later history.
func (gd *GuidedStrategy) ownersCanRun() bool {
	var runs []*run.Result
	for _, a := range gd.Chooser.Attempts {
		runs = append(runs, a.Result)
	}
	can := true
	for _, o := range gd.guide.idleOwners(runs) {
		if !gd.Log.FirstTime([2]string{"idle", o.Names()}) {
			continue
		}
		text := "the line at " + o.Line + " needs " + o.Names() + ", which no sample makes run"
		if slices.ContainsFunc(gd.Subject.Operator.Samples, func(s discover.Sample) bool { return s.GetKind() == o.Kind() }) {
			can = false
			gd.Log.Notify(render.Blocked, text+", so nothing is searched",
				"add a valid "+o.Kind()+" and the objects that it needs to the command, or pass the flag that enables the controller after --")
		} else {
			gd.Log.Notify(render.Warning, text, "unless a history does, add a manifest of its kind to the command, or check --kind")
		}
	}
	return can
}
