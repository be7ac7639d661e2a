package runquery

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestAllPointsOfAGoroutineHaveOneActivity(t *testing.T) {
	m := suite.Module{Dir: testfiles.New(t, map[string]string{"till/till.go": "", "till/till_test.go": "", "vendor/lib/lib.go": ""})}
	in := func(function string) wire.StackLine { return wire.StackLine{File: "till/till.go", Function: function} }
	test := wire.StackLine{File: "till/till_test.go", Function: "TestTill"}
	nested := []wire.StackLine{in("add"), in("(*Till).Reconcile")}
	for name, c := range map[string]struct {
		place wire.SyncPlace
		want  string
	}{
		"a goroutine of the code":  {wire.SyncPlace{Stack: nested, Creator: in("Open")}, "till.Open"},
		"its start":                {wire.SyncPlace{Stack: []wire.StackLine{in("Open")}}, "till.Open"},
		"a goroutine of the test":  {wire.SyncPlace{Stack: append(nested, test), Creator: test}, "till.Till.Reconcile"},
		"a goroutine of a library": {wire.SyncPlace{Stack: nested, Creator: wire.StackLine{File: "vendor/lib/lib.go"}}, "till.Till.Reconcile"},
		"a WaitGroup's goroutine":  {wire.SyncPlace{Stack: nested, Creator: wire.StackLine{File: "sync/waitgroup.go"}}, "till.Till.Reconcile"},
		"only the test":            {wire.SyncPlace{Stack: []wire.StackLine{test}}, ""},
	} {
		if got := ActivityAt(m, &c.place); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
