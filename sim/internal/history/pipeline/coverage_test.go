package pipeline

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

func TestOnlyAKindThatHasNotRunLacksTime(t *testing.T) {
	waiting := coverage.KindProgress{Readiness: coverage.Readiness{State: coverage.NeverReady}}
	notRun := coverage.KindProgress{Readiness: coverage.Readiness{State: coverage.NotRun}}
	for name, c := range map[string]struct {
		kinds []coverage.KindProgress
		want  bool
	}{
		"no sample was chosen yet": {nil, true},
		"the only sample waits":    {[]coverage.KindProgress{waiting}, false},
		"another kind got no run":  {[]coverage.KindProgress{waiting, notRun}, true},
	} {
		if got := lacksTime(c.kinds); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}
