package compare

import (
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
)

func TestTheNextStepNamesTheLimitThatApplied(t *testing.T) {
	r := &Result{Result: &explore.Result{}, NeverRan: []Lines{{File: "main.go"}}}
	for want, bound := range map[string]limits{
		"--histories":  {},
		"--for":        {expired: true},
		"--kind --for": {expired: true, unselected: []string{"Backup"}},
	} {
		step := r.stepWithoutNewFindings(bound)
		if got := strings.Join(regexp.MustCompile(`--\w+`).FindAllString(step, -1), " "); got != want {
			t.Errorf("want only %s in %q", want, step)
		}
	}
}
