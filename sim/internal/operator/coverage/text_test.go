package coverage

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestInputLinesNameTheKindOnlyIfSeveralHaveInputs(t *testing.T) {
	shop := Kind{Name: "Shop", Inputs: []Input{{"Node node-a", []string{"deleted"}}, {"Secret default/token", []string{"deleted", "late"}}}}
	depot, plain := Kind{Name: "Depot", Inputs: []Input{{"Task default/build", []string{"status: Failed"}}}}, Kind{Name: "Plain"}
	for name, c := range map[string]struct {
		kinds []Kind
		want  []string
	}{
		"none": {[]Kind{plain}, nil},
		"one":  {[]Kind{plain, shop}, []string{"Node node-a: deleted", "Secret default/token: deleted, late"}},
		"two": {[]Kind{shop, plain, depot}, []string{
			"for the Shop, Node node-a: deleted", "for the Shop, Secret default/token: deleted, late", "for the Depot, Task default/build: status: Failed",
		}},
	} {
		if diff := cmp.Diff(c.want, (&Report{Kinds: c.kinds}).InputLines()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
