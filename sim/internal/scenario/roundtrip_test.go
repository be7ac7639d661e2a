package scenario_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"sigs.k8s.io/yaml"

	yamlv3 "go.yaml.in/yaml/v3"
)

// TestFaultsAreWrittenAsTheyAreRead checks that each fault's example survives a round trip through
// its fields.
func TestFaultsAreWrittenAsTheyAreRead(t *testing.T) {
	for _, word := range fault.Words.Words() {
		t.Run(word.Name, func(t *testing.T) {
			r := syntax.NewScope(catalog()).Open(files(map[string]string{"a.yaml": word.Example}), "a.yaml")
			part := word.New()
			fields := part.Fields(r)
			r.Read(r.Root, syntax.Mapping{Fields: fields})
			text, err := yamlv3.Marshal(fields.Write())
			if err != nil {
				t.Fatal(err)
			}
			want := decoded(t, word.Example)
			delete(want, "point")
			if diff := cmp.Diff(want, decoded(t, string(text))); diff != "" {
				t.Errorf("(-read +written):\n%s", diff)
			}
		})
	}
}

func decoded(t *testing.T, text string) map[string]any {
	t.Helper()
	var m map[string]any
	if err := yaml.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}
