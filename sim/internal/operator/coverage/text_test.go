package coverage

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestInputLinesNameTheKindOnlyIfSeveralHaveInputs(t *testing.T) {
	shop := []VariedInput{{"Shop", "Node node-a", []string{"deleted"}}, {"Shop", "Secret default/token", []string{"deleted", "late"}}}
	depot := VariedInput{"Depot", "Task default/build", []string{"status: Failed"}}
	for name, c := range map[string]struct {
		inputs []VariedInput
		want   []string
	}{
		"none": {nil, nil},
		"one":  {shop, []string{"Node node-a: deleted", "Secret default/token: deleted, late"}},
		"two": {[]VariedInput{shop[0], shop[1], depot}, []string{
			"for the Shop, Node node-a: deleted", "for the Shop, Secret default/token: deleted, late", "for the Depot, Task default/build: status: Failed",
		}},
	} {
		if diff := cmp.Diff(c.want, InputLines(c.inputs)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
