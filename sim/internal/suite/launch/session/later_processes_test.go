package session

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestTheFirstProcessOfGinkgoStandsForTheOthers(t *testing.T) {
	process := func(dir, number string) *suite.BuiltSuite {
		args := suite.Args{"-ginkgo.parallel.process=" + number, "-ginkgo.parallel.total=2", "-ginkgo.parallel.host=http://127.0.0.1:1"}
		return &suite.BuiltSuite{Dir: dir, Args: args}
	}
	want := []*suite.BuiltSuite{process("both", "1"), process("only the second", "2"), {Dir: "both"}}
	got := withoutLaterProcesses(append([]*suite.BuiltSuite{process("both", "2")}, want...))
	if !slices.Equal(got, want) {
		t.Errorf("expected %v, found %v", want, got)
	}
}
