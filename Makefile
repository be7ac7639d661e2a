# Every target sets up what it needs. The machine must bring Go, make, git,
# node and npm; a C compiler as well, if the race detector is to run.

SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
.NOTPARALLEL:

# One set of flags for every go command: only builds with the same -trimpath
# share entries of the build cache, and the Kubernetes modules are large. Where Go
# plug-ins can be loaded, as kustomize does, the linker must keep every method: the
# program is a fifth smaller without, and linked in half the time. What only debuggers
# read takes a fifth of the cache.
export GOFLAGS := -trimpath -buildvcs=false -gcflags=all=-dwarf=false -tags=kustomize_disable_go_plugin_support $(filter-out -trimpath -buildvcs=%,$(GOFLAGS))
export GOTOOLCHAIN ?= local

# Go's compiler spends a fifth of its time on collecting garbage if it is not told
# to do so rarely. Runs and benchmarks have settings of their own.
build build-cover check lint test-go test-race conformance: export GOGC ?= 400

GO ?= go
PACKAGES ?= ./...
BATS_FILES ?= $(filter-out $(NIGHTLY),$(wildcard hack/bats/*.bats))
NIGHTLY := $(wildcard hack/bats/night-*.bats)
FUZZ_TIME ?= 10s
BENCH ?= .
BENCH_TIME ?= 1s

CACHE := .cache
RESULTS := $(CACHE)/results
GOTESTSUM := $(CACHE)/bin/gotestsum
BATS := hack/bats/node_modules/.package-lock.json
BROWSER := hack/browser/node_modules/.package-lock.json

# The race detector needs a C compiler. Kubernetes' own code takes ten minutes to compile
# with it, and runs three times slower: what needs that is watched at night, all else in
# each test.
RACE ?= $(if $(shell command -v $$($(GO) env CC) 2>/dev/null),-race)
LIGHT = $(shell $(GO) list -test -f '{{.ImportPath}} {{join .Deps " "}}' ./... | grep -v ' k8s.io/kubernetes/' | sed -n 's/\.test .*//p')

# `vmreplay version` tells the commit, if git can read the checkout.
STAMP := $(shell git status >/dev/null 2>&1 && echo true || echo false)

# The linter is built once for each set of versions and each Go version.
LINT_KEY := $(shell { $(GO) version; cat hack/lint/go.sum; } | git hash-object --stdin | cut -c1-16)
LINT := $(CACHE)/bin/golangci-lint-$(LINT_KEY)
export GOLANGCI_LINT_CACHE := $(CURDIR)/$(CACHE)/golangci-lint

# go-test runs Go tests and keeps their closing line for .ci/run:
# $(call go-test,NAME,PACKAGES). A test that is skipped proves nothing, and fails. What go
# vet has to say, the linter says.
define go-test
@mkdir -p $(RESULTS)
@status=0; $(GO) test -vet=off -timeout 40m -json $(2) | \
  $(GOTESTSUM) --format pkgname-and-test-fails --hide-summary=skipped --jsonfile $(RESULTS)/$(1).json --raw-command -- cat | \
  tee $(RESULTS)/$(1).log || status=$$?; grep ^DONE $(RESULTS)/$(1).log >$(RESULTS)/$(1).txt; exit $$status
@! grep '"Action":"skip".*"Test":' $(RESULTS)/$(1).json || { echo "tests were skipped: a gate must not turn green by running less"; false; }
endef

.PHONY: help
help: ## list the targets
	@echo "usage: make TARGET"
	@echo
	@sed -nE 's/^([a-z-]+):[^#]*## (.*)$$/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 16

# Stacks do not need the symbols, and linking takes half as long without.
.PHONY: build
build: ## build bin/vmreplay
	$(GO) build -buildvcs=$(STAMP) -ldflags='-s -w' -o bin/vmreplay ./sim/cmd/vmreplay

.PHONY: build-cover
build-cover: ## build bin/vmreplay-cover, which counts the controllers' code for explore --coverage
	$(GO) build -buildvcs=$(STAMP) -cover -covermode=atomic -coverpkg=./sim/packs/...,./sim/cmd/vmreplay -o bin/vmreplay-cover ./sim/cmd/vmreplay

# A few telling scenarios first: they take a second, and fit one screen.
.PHONY: run
run: build ## a tour of what it finds, then every scenario into out/report.html
	@bin/vmreplay run --label tour
	@echo
	@echo "Now every scenario under every variant, each with its timeline, into a page:"
	@bin/vmreplay run --quiet --report html=out/report.html
	@echo "Open out/report.html in a browser. Next: bin/vmreplay list, bin/vmreplay run, bin/vmreplay --help"

.PHONY: matrix
matrix: build ## print which variant of a controller passes which scenario
	bin/vmreplay matrix

.PHONY: check
check: build $(LINT) ## before a push, two minutes: format, vet, lint of what changed, unit tests, a story of each pack
	@hack/check.sh $(LINT)

.PHONY: test
test: lint test-go test-race test-bats ## all checks: lint, Go tests and Ginkgo suites, bats

.PHONY: test-go
test-go: $(GOTESTSUM) ## Go tests and Ginkgo suites (PACKAGES=./sim/...)
	$(call go-test,go,$(PACKAGES))

.PHONY: test-race
test-race: $(GOTESTSUM) ## Go tests with the race detector, of what does without Kubernetes' own code (LIGHT=./... for all)
	@$(if $(RACE),,echo "no C compiler found: the tests run WITHOUT the race detector")
	$(call go-test,race,$(RACE) $(LIGHT))

# The real servers are built once, and kept outside the tree. Whatever does not
# fit on the machine says so itself.
.PHONY: conformance
conformance: private GO := KUBEBUILDER_ASSETS=$$(hack/envtest/build.sh) OVN_NB_SCHEMA=$$(hack/envtest/ovn.sh) CONFORMANCE_SUMMARY=$(CURDIR)/$(RESULTS)/agreement.txt $(GO)
conformance: private MORE := $(if $(STORY_TIME),-timeout=0 -story-time=$(STORY_TIME))
conformance: $(GOTESTSUM) ## the same cases and stories on real servers and controllers of Kubernetes, and a real OVN database (STORY_TIME=0 plays all stories)
	hack/envtest/build.sh >/dev/null
	hack/envtest/ovn.sh >/dev/null
	@mkdir -p $(RESULTS)
	$(call go-test,conformance,-tags conformance ./sim/conformance $(MORE))
	@cat $(RESULTS)/agreement.txt

.PHONY: test-bats
test-bats: build $(BATS) $(BROWSER) programs ## bats suites of the command line and of the report in a browser (BATS_FILES=hack/bats/cli.bats)
	@mkdir -p $(RESULTS)
	@status=0; VMREPLAY=$(CURDIR)/bin/vmreplay hack/bats/run.sh $(BATS_FILES) | tee $(RESULTS)/bats.tap || status=$$?; \
	awk '/^ok /{ok++} /^not ok /{bad++} END{printf "bats: %d passed, %d failed\n", ok, bad}' $(RESULTS)/bats.tap | tee $(RESULTS)/bats.txt; exit $$status
	@! grep -iE '^ok .* # skip' $(RESULTS)/bats.tap
	@hack/gate/every-test-ran.sh $(BATS_FILES) <$(RESULTS)/bats.tap

.PHONY: programs
programs:
	@hack/browser/programs.sh

.PHONY: picture
picture: build $(BROWSER) programs ## take README.md's picture of a timeline anew
	bin/vmreplay run scenarios/ovn/target-pod-not-created.yaml --variant none --quiet --report html=$(CACHE)/picture.html
	node hack/picture/picture.mjs $(CACHE)/picture.html hack/picture/timeline.png

.PHONY: lint
lint: $(LINT) ## golangci-lint, which has all checks of go vet
	$(LINT) run ./...

.PHONY: fmt
fmt: $(LINT) ## format the Go files
	$(LINT) fmt ./...

.PHONY: bench
bench: ## Go benchmarks (BENCH=regexp, BENCH_TIME=1s)
	$(GO) test -run '^$$' -bench '$(BENCH)' -benchtime $(BENCH_TIME) -benchmem -timeout 60m $(PACKAGES)

.PHONY: fuzz
fuzz: ## every fuzz target for a short time (FUZZ_TIME=10s)
	hack/fuzz.sh $(FUZZ_TIME)

.PHONY: night
night: build ## all with the race detector, versions between, causes in 50 searches, planted mistakes, 1,000 seed pairs, replays of findings, then hours of search for an order that breaks wake or level (NIGHT="BUDGET SEED")
	$(MAKE) test-race LIGHT=./...
	$(MAKE) test-bats BATS_FILES='$(NIGHTLY)'
	$(GO) test -vet=off ./sim/search -run 'TestTwoRaces|TestOneRace' -searches 50
	hack/mistakes.sh
	hack/seeds.sh
	hack/replays.sh
	hack/night.sh $(NIGHT)

.PHONY: release
release: ## what people install, of a tagged commit, into out/release (VERSION=v1.2.3 SYSTEMS="linux/amd64 darwin/arm64")
	hack/release/build.sh $(VERSION) out/release $(SYSTEMS)

.PHONY: clean
clean: ## remove what the targets above made
	rm -rf bin out $(CACHE) hack/bats/node_modules hack/browser/node_modules

$(GOTESTSUM): hack/gotestsum/go.mod hack/gotestsum/go.sum
	cd hack/gotestsum && $(GO) build -o $(CURDIR)/$@ gotest.tools/gotestsum
	@touch $@

$(LINT): hack/lint/go.mod hack/lint/go.sum
	cd hack/lint && $(GO) build -o $(CURDIR)/$@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint
	@touch $@

$(BATS): hack/bats/package.json hack/bats/package-lock.json
	cd hack/bats && npm ci --no-audit --no-fund
	@touch $@

$(BROWSER): hack/browser/package.json hack/browser/package-lock.json
	cd hack/browser && npm ci --no-audit --no-fund
	@touch $@
