package probes

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestOtherTargetsAreTheNearestObjectsOfTheKind(t *testing.T) {
	numbered := func(n int) engine.Ref { return engine.Ref{Kind: "Secret", Name: fmt.Sprint("secret-", n)} }
	r := newRecord()
	r.write(config, fields{})
	for n := 1; n <= 20; n++ {
		r.write(numbered(n), fields{})
	}
	r.write(numbered(4), nil)
	if got := OtherTargets(&r.SuiteResult); got != nil {
		t.Errorf("want no targets before the probe has deleted an object, got %v", got)
	}
	r.deleteTarget(numbered(3))
	var want []wire.ProbeTarget
	for _, n := range []int{2, 1, 5, 6, 7, 8, 9, 10} {
		want = append(want, wire.ProbeTarget{Kind: "Secret", Number: n})
	}
	if got := OtherTargets(&r.SuiteResult); !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}
