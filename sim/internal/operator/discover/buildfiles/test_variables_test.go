package buildfiles

import (
	"maps"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestTheVariablesOfMakeTest(t *testing.T) {
	const makefile = `REGION ?= north
TIMEOUT = 30s
export TIMEOUT
export PATH := $(PWD)/bin:$(PATH)
export MODE ?= "fast" # or slow
ifeq ($(OS),Darwin)
export SOCKET = mac
endif
test: generate unit
	@KUBEBUILDER_ASSETS="$(shell $(ENVTEST) use -p path)" REGION=$(REGION) \
		CRDS=$(shell go list -m) GREETING='good day' go test ./... -args LATER=1
unit:
	export LEVEL=2 && $(GINKGO) ./pkg
generate:
	GENERATOR=1 go generate ./...
e2e:
	CLUSTER=real go test ./e2e
`
	got := TestVariablesOf(testfiles.New(t, map[string]string{"Makefile": makefile}))
	want := map[string]string{"REGION": "north", "TIMEOUT": "30s", "MODE": "fast", "GREETING": "good day", "LEVEL": "2"}
	if !maps.Equal(got.Fixed, want) || !slices.Equal(got.Computed, []string{"CRDS", "SOCKET"}) {
		t.Errorf("got %+v, want %v and two computed variables", got, want)
	}
	if got := TestVariablesOf(t.TempDir()); len(got.Fixed)+len(got.Computed) > 0 {
		t.Errorf("got %+v without a Makefile", got)
	}
}
