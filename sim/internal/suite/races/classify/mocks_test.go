package classify

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestOnlyAMockWithAStateAndAResultCounts(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "claims.go"), `package claims
func (c *Claims) Reconcile() { c.Update(c.number()) }
func (c *Claims) number() string { return c.Allocator.Allocate() }
const phase = "Failed"`)
	s := &suite.BuiltSuite{Dir: dir, Module: suite.Module{Dir: dir}}
	at := func(line int) *suite.Operation {
		return &suite.Operation{Origin: &wire.Origin{Stack: []wire.StackLine{{File: "claims.go", Line: line}}}}
	}
	const counter = "func (m *mock) Allocate() string { m.n++; return names[m.n] }"
	for name, c := range map[string]struct {
		mock   string
		run    []*suite.Operation
		counts bool
	}{
		"a counter":             {counter, nil, true},
		"a function in a field": {"var m = mock{Allocate: func() string { n++; return names[n] }}", nil, true},
		"a constant":            {`func (m *mock) Allocate() string { return "one" }`, nil, false},
		"only an error":         {"func (m *mock) Allocate() error { m.n++; return nil }", nil, false},
		"another method":        {"func (m *mock) Release() string { m.n++; return names[m.n] }", nil, false},
		"a call with a request": {counter, []*suite.Operation{at(3)}, false},
	} {
		testfiles.Write(t, filepath.Join(dir, "claims_test.go"), "package claims\n"+c.mock)
		_, _, counts := mockCalledFor(s, at(2), c.run)
		racestest.ExpectEqual(t, name, counts, c.counts)
	}
	for value, want := range map[string]bool{"Failed": true, "False": true, "1": false, "block-1": false} {
		racestest.ExpectEqual(t, value+" is spelled out", isSpelledOut(s.Module, value), want)
	}
}
