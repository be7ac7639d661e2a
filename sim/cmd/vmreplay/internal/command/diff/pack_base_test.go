package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

func TestPackScenarioMustBeTheSameForTheBase(t *testing.T) {
	ofBase := []operator.ProfileScenario{{Name: "other"}, {Name: "starts", Text: []byte("old")}}
	base := &discover.Operator{Profile: &operator.Profile{ScenarioNamespace: "old", Scenarios: func() []operator.ProfileScenario { return ofBase }}}
	if err := checkPackFitsBase(ofBase[1], base); err != nil {
		t.Errorf("the same scenario is refused: %v", err)
	}
	changed := operator.ProfileScenario{Name: "starts", Text: []byte("new")}
	if checkPackFitsBase(changed, base) == nil {
		t.Error("a scenario that differs for the base is accepted")
	}
	if err := checkPackFitsBase(changed, &discover.Operator{}); err != nil {
		t.Errorf("a base without a profile is refused: %v", err)
	}
	base.Pod.Namespace = "new"
	if err := checkPackFitsBase(changed, base); err != nil {
		t.Errorf("a scenario in the namespace of the base is refused: %v", err)
	}
}
