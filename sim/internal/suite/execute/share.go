package execute

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// applyShare removes the tests of other shards from the plan of a result, so that they are not missed. share may be nil.
func applyShare(r *suite.SuiteResult, share *wire.BinaryShare, divisions []wire.TestDivision) {
	if share == nil {
		return
	}
	r.Share = &suite.ShareOfRun{Package: share.Package}
	isForeign := map[wire.Test]bool{}
	var runners []string
	for _, d := range divisions {
		if d.OfSpecs {
			r.Share.Specs.Digest += d.Digest // a binary may reset Ginkgo and run further specs
			r.Share.Specs.Selected = slices.Concat(r.Share.Specs.Selected, d.Own, d.Others)
			runners = append(runners, d.Shared...)
			continue
		}
		r.Share.GoTests.Digest = d.Digest
		r.Share.Shared = d.Shared
		for _, test := range d.Others {
			isForeign[test] = true
		}
	}
	for _, test := range r.Planned {
		if test.Kind == wire.GoTest && !r.Share.IsShared(test) {
			r.Share.GoTests.Selected = append(r.Share.GoTests.Selected, test)
		}
	}
	r.Planned = slices.DeleteFunc(r.Planned, func(test wire.Test) bool { return isForeign[test] })
	r.Deselected = slices.DeleteFunc(r.Deselected, func(test wire.Test) bool { return isForeign[test] })
	countSharedTestsOnce(r, share.Index == 1, runners)
}

// countSharedTestsOnce makes the counts of all shards add up to those of a whole run. A runner of specs never counts, even
// if this shard has none of its specs, and any other shared test counts in the first shard.
func countSharedTestsOnce(r *suite.SuiteResult, isFirst bool, runners []string) {
	for _, test := range r.Successes {
		isCounted := isFirst && !slices.Contains(runners, test.Name)
		if r.Share.IsShared(test) && !isCounted {
			r.Share.Uncounted = append(r.Share.Uncounted, test)
		}
	}
	leaves := slices.DeleteFunc(slices.Clone(r.Share.Uncounted), func(test wire.Test) bool { return slices.Contains(r.Containers, test) })
	r.Containers = append(r.Containers, leaves...)
	r.Counts.Passed -= len(leaves)
	for _, test := range r.Skips {
		if r.Share.IsShared(test) && !isFirst {
			r.Counts.Skipped = max(r.Counts.Skipped-1, 0)
		}
	}
}
