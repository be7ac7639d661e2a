package racegate

import (
	"maps"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestARenamedTestIsNotNew(t *testing.T) {
	runOf := func(names []string) *suite.SuiteResult {
		r := &suite.SuiteResult{}
		for _, name := range names {
			r.Tests = append(r.Tests, &suite.TestRun{Test: wire.Test{Kind: wire.Spec, Name: name}})
		}
		return r
	}
	formerVersionsOf := func(test wire.Test) func(wire.Test) bool {
		return func(former wire.Test) bool { return test.Name == "starts" && former.Name == "opens the till" }
	}
	for name, c := range map[string]struct {
		base, head []string
		want       map[string]string
	}{
		"a further test":      {[]string{"adds"}, []string{"adds too", "adds"}, nil},
		"misleading words":    {[]string{"adds one", "adds two"}, []string{"single", "one more"}, map[string]string{"single": "adds one", "one more": "adds two"}},
		"a rename and a test": {[]string{"opens the till"}, []string{"closes", "opens a till"}, map[string]string{"opens a till": "opens the till"}},
		"the same body":       {[]string{"opens the till"}, []string{"opens a till", "starts"}, map[string]string{"starts": "opens the till"}},
		"a container that moves": {
			[]string{"Till opens", "Till closes", "kept"}, []string{"kept", "Shop closes", "Shop opens"},
			map[string]string{"Shop opens": "Till opens", "Shop closes": "Till closes"},
		},
	} {
		got := map[string]string{}
		for added, former := range pairTests(runOf(c.base), runOf(c.head), formerVersionsOf) {
			got[added] = former.Name
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}
