package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

func TestPackScenarioMustBeTheSameForTheBase(t *testing.T) {
	ofBase := []operator.ProfileScenario{{Name: "other"}, {Name: "starts", Text: []byte("old")}}
	base := &operator.Profile{Scenarios: func() []operator.ProfileScenario { return ofBase }}
	if err := checkPackFitsBase(ofBase[1], base); err != nil {
		t.Errorf("the same scenario is refused: %v", err)
	}
	changed := operator.ProfileScenario{Name: "starts", Text: []byte("new")}
	if checkPackFitsBase(changed, base) == nil {
		t.Error("a scenario that differs for the base is accepted")
	}
	if err := checkPackFitsBase(changed, nil); err != nil {
		t.Errorf("a base without a profile is refused: %v", err)
	}
}
