package buildfiles

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestTheTargetsBeforeMakeTest(t *testing.T) {
	const makefile = `test: generate $(TOOL) foreign-crds unit go.mod ## run all tests
	go test ./...
generate:
	go generate ./...
foreign-crds:
	cp -r ../other/crds bin/crds
unit: small
small:
	go test -short ./...
`
	if got := TargetsBeforeTests(testfiles.New(t, map[string]string{"Makefile": makefile})); !slices.Equal(got, []string{"foreign-crds"}) {
		t.Errorf("want only foreign-crds, got %q", got)
	}
	if got := TargetsBeforeTests(t.TempDir()); got != nil {
		t.Errorf("got %q without a Makefile", got)
	}
}
