package pipeline

import (
	"reflect"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A dependency that Open forgets would otherwise show only as a panic, in the rare search that needs it.
func TestOpenConnectsEveryStage(t *testing.T) {
	p, err := Open(t.Context(), &Options{Dir: "../../../../fixtures/examples/operator", Search: &explore.Session{T: t}}, Role{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	optional := []string{"OperatorUnderTest.Progress", "OperatorUnderTest.Tree", "Chooser.Err", "CaseSettings.Memory", "Searcher.Division"}
	stages := []any{
		p, p.Subject, p.Guesses, p.Stubs, p.Permissions, p.Chooser, p.FaultFree.Repairer, p.Scratch, p.Folders, p.Triage,
		p.Runner, p.Coverage, p.FaultFree, p.Learner, p.Searcher, p.Histories, p.Loader, p.Pack, p.ProjectFiles,
	}
	for _, stage := range stages {
		v := reflect.ValueOf(stage).Elem()
		for field, value := range v.Fields() {
			name := v.Type().Name() + "." + field.Name
			isReference := value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface
			if field.IsExported() && isReference && value.IsNil() != slices.Contains(optional, name) {
				t.Errorf("%s: want nil only for %v, got nil = %v", name, optional, value.IsNil())
			}
		}
	}
}
