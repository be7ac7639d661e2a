package testtarget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// choiceFor describes the choice for a module with a suite in ctl, and one in test/slow that needs the tag slow.
func choiceFor(t *testing.T, makefile string) string {
	module := testfiles.New(t, map[string]string{
		"Makefile": makefile, "go.mod": "module example.com/op\n",
		"ctl/a_test.go": "", "test/slow/a_test.go": "", "test/e2e/a_test.go": "", "util/a_test.go": "", "reports/old.xml": "",
		"mk/all.mk":        "include mk/all.mk\ninclude mk/unit.rules",
		"mk/unit.rules":    "test-unit: | $(NEEDS_CRDS)\n\tCRDS=$(CURDIR)/crds \\\n\t$(GINKGO) --output-dir reports --tags slow ./ctl/... ./test/slow",
		"hack/tests.sh":    "#!/bin/bash\n# kind create cluster is not needed\n${GINKGO} run --tags=slow \"${PACKAGES[@]}\"\n",
		"hack/cluster.sh":  "#!/bin/sh\nif ! ready; then\n  sudo \"$KIND\" create cluster\nfi\n",
		"deploy/Makefile":  "crds:\n\tcat *.yaml | bin/kubectl-v1.37 --context lab apply -f -\nfetch:\n\tcurl -o $(KUBECTL) $(URL) && chmod +x $(KUBECTL)\n",
		"deploy/crds.yaml": "",
	})
	choice := Choose(module, []*inventory.TestBinary{{Dir: "ctl"}, {Dir: "test/slow", Tags: []string{"slow"}}})
	text := strings.Join(choice.Targets, " ")
	for _, suite := range choice.LeftOut {
		text += " -" + suite.Dir
	}
	for _, refused := range choice.Refused {
		text += fmt.Sprintf("; %s %s", refused.Name, refused.Reason)
	}
	return strings.TrimSpace(text)
}

const (
	allTests = "\tgo test -tags slow ./...\n"
	noTarget = "-ctl -test/slow"
)

func TestTheTargetsThatRunTheSuites(t *testing.T) {
	for name, c := range map[string]struct{ makefile, want string }{
		"no rules":                  {"", noTarget},
		"a tag in a variable":       {"FLAVOUR ?= slow\ntest: crds\n\t@go test -tags $(FLAVOUR) ./... $(MORE)\n", "test"},
		"a computed tag":            {"test:\n\tgo test -tags=$(shell cat tags) ./...\n", "test"},
		"a missing tag":             {"test:\n\tgo test ./...\n", "test -test/slow"},
		"computed packages":         {"test:\n\tASSETS=\"$(shell $(SETUP) use)\" go test $$(go list ./... | grep -v /e2e) -tags slow\n", "test"},
		"included files":            {"GINKGO = $(shell which ginkgo)\n-include mk/*.mk\n", "test-unit"},
		"test runs no suite":        {"test:\n\tgo test ./util\nenvtest:\n" + allTests, "envtest"},
		"two targets":               {"test:\n\tgotestsum -- example.com/op/ctl\ntest-int:\n\tcd test; go tool ginkgo -r --tags=slow\n", "test test-int"},
		"a subshell":                {"test:\n\t(cd util && go test) && go test -tags slow ./...\n", "test"},
		"the shortest name":         {"integration:\n" + allTests + "test:\n" + allTests, "test"},
		"the target that prepares":  {"unit:\n" + allTests + "run-tests: crds\n\t$(MAKE) unit\n", "run-tests"},
		"double colons":             {"tests::crds\ntests::quick\nquick:\n" + allTests, "tests"},
		"a script":                  {"test:\n\t$(ROOT)/hack/tests.sh\n", "test"},
		"a filter proves nothing":   {"unit:\n\tginkgo -r --label-filter='!big'\nintegration:\n" + allTests, "integration"},
		"all uncertain targets":     {"unit:\n\tgo test $(SMALL)\nintegration:\n\tgo test -tags slow $(LARGE)\n", "unit integration"},
		"a download of a tool":      {"test:\n\t$(MAKE) -C deploy fetch\n\techo do not docker run this\n\thelm template chart\n" + allTests, "test"},
		"only a download":           {"envtest:\n\ttest -s $(GINKGO) || go install example.com/ginkgo\n", noTarget},
		"only a compilation":        {"test:\n\tgo test -c ./...\n", noTarget},
		"a line that only make has": {"test:\n\t$(if $(V),,@)go version; go test -tags slow ./... $(subst ',,$(X))\n", "test"},
	} {
		if got := choiceFor(t, c.makefile); got != c.want {
			t.Errorf("%s: expected %q, found %q", name, c.want, got)
		}
	}
}

func TestNoTargetThatLeavesTheMachineIsChosen(t *testing.T) {
	for _, name := range []string{"all", "release", "deploy", "test-e2e", "test-smoke", "system-tests", "docker-test"} {
		if got := choiceFor(t, name+":\n"+allTests); got != noTarget {
			t.Errorf("%s: expected no target, found %q", name, got)
		}
	}
	for rule, reason := range map[string]string{
		"STEPS = install\ninstall:\n\t$(KUSTOMIZE) build | $(KUBECTL) apply -f -\ntest: $(STEPS)\n": "runs kubectl apply",
		"TOOL ?= podman\ntest:\n\t$(TOOL) push image\n":                                             "runs podman push",
		"e2e:\n\t./run\ntest: e2e\n":                                                                "builds the target e2e",
		"test:\n\tbash hack/cluster.sh\n":                                                           "runs kind create",
		"test:\n\tsh -c 'helm upgrade op chart'\n":                                                  "runs helm upgrade",
		"test:\n\t$(MAKE) -C deploy crds\n":                                                         "runs kubectl apply",
		"test:\n\tfor d in */; do $(MAKE) -C $$d test; done\n":                                      "calls make in a way that init cannot follow",
		"test:\n\tUSE_EXISTING_CLUSTER=true go test ./ctl\n":                                        "sets USE_EXISTING_CLUSTER",
		"test:\n\tgo test ./test/e2e\n":                                                             "runs end-to-end tests",
		"test:\n\tgo test -tags slow,e2e ./...\n":                                                   "runs end-to-end tests",
	} {
		if got, want := choiceFor(t, rule+allTests), noTarget+"; test "+reason; got != want {
			t.Errorf("expected %q, found %q for\n%s", want, got, rule)
		}
	}
	if got := choiceFor(t, "test: unit\n\tdocker run tests\nunit:\n"+allTests); got != "unit" {
		t.Errorf("expected the harmless part of a refused target, found %q", got)
	}
}
