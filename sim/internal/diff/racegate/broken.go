package racegate

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// judgeBroken marks the tests that fail without faults on the base too. The change has not broken those, and no search can clear it.
func (j *suiteJudge) judgeBroken(ctx context.Context) error {
	for i, f := range j.report.Broken {
		if f.FollowsLack || j.baseSuite(ctx).suite == nil {
			continue
		}
		isNew, err := j.isNewTest(ctx, f.Test.Name)
		if err != nil {
			return err
		}
		name := f.Test.Name
		if former, isRenamed := j.formerTests[name]; isRenamed {
			name = former.Name
		}
		if !isNew && runquery.FailsIn(j.plainRuns[j.base.suite], name) {
			j.report.Broken[i].BrokenBase = j.change.base.Revision.String()
		}
	}
	return nil
}
