package racegate

import (
	"cmp"
	"context"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// judgeBroken marks the tests that fail without faults on the base too. The change has not broken those, and no search can clear it.
func (j *suiteJudge) judgeBroken(ctx context.Context) error {
	for i := range j.report.Broken {
		f := &j.report.Broken[i]
		if f.FollowsLack {
			continue
		}
		isOld, err := j.isBrokenOnBase(ctx, f)
		switch {
		case ctx.Err() != nil:
			f.FollowsLack = true // it lacks the answer of the base
			f.Reason = describeEnd(ctx, "it")
		case err != nil:
			return err
		case isOld:
			f.BrokenBase = j.change.base.Revision.String()
		case f.IsolationDoubt == "":
			j.failedBy = cmp.Or(j.failedBy, strconv.Quote(f.Test.Name))
		}
	}
	return nil
}

func (j *suiteJudge) isBrokenOnBase(ctx context.Context, f *races.Failed) (bool, error) {
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	j.log.beginStep("running the tests of %s without faults", j.change.base.Revision)
	base := j.baseOf(ctx, f.Test)
	if base.suite == nil {
		return false, nil
	}
	r, err := j.plainRun(ctx, base.suite)
	if err != nil {
		return false, err
	}
	if r.Test(f.Test.Name) != nil {
		return runquery.FailsIn(r, f.Test.Name), nil
	}
	err = j.findRenames(ctx, base)
	former, isRenamed := base.formerTests[f.Test.Name]
	return isRenamed && runquery.FailsIn(r, former.Name), err
}
