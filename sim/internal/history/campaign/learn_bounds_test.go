package campaign

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

func TestAHistoryMayHaveAsManyChildrenAsTheCreation(t *testing.T) {
	bounds := func(services, pods int) []check.Bound {
		return []check.Bound{{Kind: "Service", Under: "Site", Count: services}, {Kind: "Pod", Under: "Site", Count: pods}}
	}
	var l Learner
	creation := &history.Scenario{Sample: &discover.Sample{}}
	l.lessonOf(creation)
	l.withCreation(creation, bounds(2, 1))
	if got := l.withCreation(&history.Scenario{Sample: creation.Sample, Generated: true}, bounds(1, 3)); !slices.Equal(got, bounds(2, 3)) {
		t.Errorf("expected the greater of each two bounds, found %+v", got)
	}
}
