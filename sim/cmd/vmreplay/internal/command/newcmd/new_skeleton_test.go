package newcmd

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

func TestScenarioSkeletonNamesEveryCheck(t *testing.T) {
	text, err := ScenarioSkeleton("a", "tree", "ctl", []string{"none"})
	if err != nil {
		t.Fatal(err)
	}
	for _, keyword := range check.Words.Names() {
		if !strings.Contains(string(text), keyword) {
			t.Errorf("%s is not in the skeleton", keyword)
		}
	}
}
