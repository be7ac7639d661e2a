# The checks have three tiers; see docs/contributing/testing.md:
#   make test    the Go tests and the bats tests
#   .ci/run      make test, the linter, the race detector and the conformance tests
#   make night   everything else, in parts
# Every target builds the Go tools that it needs. hack/programs.sh installs or names other missing programs.

SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:

# All go commands use the same flags: the Kubernetes modules are large, and builds share the
# build cache only if their flags match. The tag disables kustomize's Go plug-ins, which force the
# linker to keep every method; without them the binary is a fifth smaller and links in half the
# time. DWARF would take a fifth of the cache. A -tags flag on a command line must repeat TAGS.
TAGS := kustomize_disable_go_plugin_support
export GOFLAGS := -trimpath -buildvcs=false -gcflags=all=-dwarf=false -tags=$(TAGS) $(filter-out -trimpath -buildvcs=%,$(GOFLAGS))
export GOTOOLCHAIN ?= local
# Tests that set HOME or XDG_CACHE_HOME must not compile everything again in an empty cache.
export GOCACHE := $(shell go env GOCACHE)

# With the default GOGC, the compiler spends a fifth of its time on garbage collection. Runs and
# benchmarks have their own settings. Commands that only compile save another tenth by collecting
# only near a memory limit, which few packages reach.
COMPILE_ONLY := $(if $(GOGC)$(GOMEMLIMIT),,GOGC=off GOMEMLIMIT=2GiB)
check lint test-go test-race conformance: export GOGC ?= 400
# When two compilers share two cores, each of them needs a tenth less CPU time with one thread than with two.
# The tests themselves get both cores back, and a user's own limits are kept.
ONE_THREAD := $(if $(GOMAXPROCS)$(filter -p=%,$(GOFLAGS)),,$(if $(filter 2,$(shell nproc 2>/dev/null)),GOMAXPROCS=1))
# $(call no-inlining,PATTERN) is the flag that compiles some packages without inlining.
no-inlining = -gcflags='$(1)=-dwarf=false -l'

GO ?= go

# Without PACKAGES or BATS_FILES, the tests of the nightly run are left out: the Go tests that
# hack/night-tests.txt lists, the files night-*.bats, and the bats tests with the tag night.
NIGHTLY_GO = $(shell sed -nE '/^Test/{s|[^/]+|^&$$|g;p;s|^|^Test_/|p;}' hack/night-tests.txt | paste -sd'|' -)
GO_FILTER = $(if $(filter file,$(origin PACKAGES)),-skip '$(NIGHTLY_GO)')
BATS_FILTER = $(if $(filter file,$(origin BATS_FILES)),--filter-tags '!night')
# Without PACKAGES, most packages share three test binaries, in which each package is a test whose name begins with Test_.
# They spend a tenth of their time in vmreplay's own code, which compiles a third faster without inlining.
# hack/testbundle moves their external tests into folders that end in _test, and those are not optimized at all.
GO_PACKAGES = $(if $(filter file,$(origin PACKAGES)),$(call no-inlining,./...) -gcflags='./..._test=-dwarf=false -N -l' $$(cat $(CACHE)/bundle/arguments),$(PACKAGES))
PACKAGES ?= ./...
BATS_FILES ?= $(filter-out hack/bats/night-%,$(wildcard hack/bats/*.bats))
FUZZ_TIME ?= 10s
BENCH ?= .
BENCH_TIME ?= 1s
# STORY_TIME is an alias.
SCENARIO_TIME ?= $(STORY_TIME)
SCENARIO_PART ?= 1/1

CACHE := .cache
RESULTS := $(CACHE)/results
GOTESTSUM := $(CACHE)/bin/gotestsum
DELVE := $(CACHE)/bin/dlv
BATS := hack/bats/node_modules/.package-lock.json
BROWSER := hack/browser/node_modules/.package-lock.json

# The race detector needs a C compiler, and makes tests three times slower.
RACE ?= -race
C_COMPILER = $(firstword $(shell $(GO) env CC)):build-essential
RACE_PACKAGES ?= $(shell hack/race-packages.sh)

# `vmreplay version` prints the commit if git can read the checkout.
STAMP := $(shell git status >/dev/null 2>&1 && echo true || echo false)

# The linter is built once for each go.sum and Go version. Its cache stays in the user's cache
# directory, so that a new checkout does not analyze Kubernetes again.
LINT_KEY := $(shell { $(GO) version; cat hack/lint/go.sum; } | git hash-object --stdin | cut -c1-16)
LINT := $(CACHE)/bin/golangci-lint-$(LINT_KEY)

# `make test` runs its parts in parallel, including lint and test-race if they are named with it. The parts wait for
# `build`, or each would compile the shared dependencies itself, and `build` waits for the check of the programs. nice
# gives the CPU first to the conformance tests, which run in real time. The Go tests come next, because one of their
# packages takes minutes on one core, whereas the bats tests can use both cores at the end. Work without deadlines is last.
ifeq ($(filter test clean,$(MAKECMDGOALS)),test)
JOBS ?= 3
MAKEFLAGS += --jobs=$(JOBS)
# A build that has other jobs beside it runs one compiler.
ONE_CORE := $(if $(filter 1,$(JOBS)),,$(ONE_THREAD))
lint test-race: | build
build bundle $(GOTESTSUM) $(DELVE): | programs
else
.NOTPARALLEL:
endif
NICE := nice -n 5
NICE_BATS := nice -n 10
NICE_IDLE := nice -n 19
# The conformance tests run in real time, and the race detector should see every interleaving, so both keep exact timers.
COARSE := "$(CURDIR)/hack/coarse-timers.sh"

# $(MEASURE)PART COMMAND runs a command and records its CPU time for `make times`.
MEASURE := hack/times/measure.sh $(RESULTS)/
# The Go tests use the command that `make build` linked, and the operators that bats builds too.
TEST_ENV = VMREPLAY_UNDER_TEST="$(CURDIR)/bin/vmreplay" SHARED_BUILDS="$$(hack/shared-builds.sh)"

# $(call go-test,NAME,ARGUMENTS[,PREFIX]) runs go test after PREFIX and saves the summary line for
# .ci/run. A skipped test fails the target, and so does a run without tests. The linter runs go vet.
define go-test
@mkdir -p $(RESULTS)
@status=0; $(ONE_THREAD) $(3) $(MEASURE)$(1) $(GO) test $(if $(ONE_THREAD),-p=2) -vet=off -ldflags='-s -w' -timeout 60m -exec '$(if $(ONE_THREAD),env -u GOMAXPROCS )"$(CURDIR)/hack/times/go-exec.sh"' -json $(2) | \
  $(GOTESTSUM) --format pkgname-and-test-fails --hide-summary=skipped --jsonfile $(RESULTS)/$(1).json --raw-command -- cat | \
  tee $(RESULTS)/$(1).log || status=$$?; grep ^DONE $(RESULTS)/$(1).log >$(RESULTS)/$(1).txt; exit $$status
@! grep '"Action":"skip".*"Test":' $(RESULTS)/$(1).json || { echo "$(1): expected every test to run, found skipped tests"; false; }
@! grep -q '^DONE 0 tests' $(RESULTS)/$(1).txt || { echo "$(1): expected tests to run, found none"; false; }
endef

.PHONY: help
help: ## list the targets
	@echo "usage: make TARGET"
	@echo
	@sed -nE 's/^([a-z-]+):[^#]*## (.*)$$/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 22

# Stack traces do not need the symbol table, and linking takes half as long without it.
.PHONY: build
build: ## build bin/vmreplay
	$(COMPILE_ONLY) $(GO) build -buildvcs=$(STAMP) -ldflags='-s -w' -o bin/vmreplay ./sim/cmd/vmreplay

.PHONY: build-cover
build-cover: ## build bin/vmreplay-cover, which measures the controllers' coverage for explore --coverage
	$(COMPILE_ONLY) $(GO) build -buildvcs=$(STAMP) -cover -covermode=atomic -coverpkg=./sim/packs/...,./sim/cmd/vmreplay -o bin/vmreplay-cover ./sim/cmd/vmreplay

# The tour comes first because it takes a second and fits on one screen.
.PHONY: run
run: build ## run a few example scenarios, then all of them into out/report.html
	@bin/vmreplay run --label tour
	@echo
	@echo "Running every scenario under every variant for the HTML report:"
	@bin/vmreplay run --strict --quiet --report html=out/report.html
	@echo "Open out/report.html in a browser. Next: bin/vmreplay list, bin/vmreplay run, bin/vmreplay --help"

.PHONY: matrix
matrix: build ## print which variant of a controller passes which scenario
	bin/vmreplay matrix

.PHONY: check
check: build $(LINT) ## two-minute check before a push: format, vet, lint of changed packages, unit tests, one scenario per pack
	@hack/check.sh $(LINT)

.PHONY: test
test: test-bats test-go ## the Go tests and the bats tests except the nightly ones, in parallel (JOBS=1 for one at a time)

.PHONY: test-go
test-go: build $(if $(filter file,$(origin PACKAGES)),bundle) $(GOTESTSUM) $(DELVE) ## Go tests and Ginkgo suites (PACKAGES=./sim/... for all tests of some packages)
	$(call go-test,go,$(GO_FILTER) $(GO_PACKAGES),$(TEST_ENV) $(COARSE) $(NICE))

.PHONY: bundle
bundle:
	@rm -rf $(CACHE)/bundle && mkdir -p $(CACHE)/bundle
	$(GO) run ./hack/testbundle $(CACHE)/bundle >$(CACHE)/bundle/arguments

.PHONY: test-race
test-race: $(GOTESTSUM) $(DELVE) ## race detector on the small packages that start goroutines (RACE_PACKAGES=./... for all)
	@hack/programs.sh $(C_COMPILER)
	$(call go-test,race,$(RACE) $(RACE_PACKAGES),$(NICE))

.PHONY: times
times: ## print the most expensive packages and tests of the last run (ROWS=15)
	@hack/times/report.sh $(RESULTS) $(ROWS)

# The real servers are built once and cached outside the checkout. Both scripts print the path of
# what they provide, or an error that names what the machine lacks.
SERVERS := KUBEBUILDER_ASSETS=$$(hack/envtest/build.sh) OVN_NB_SCHEMA=$$(hack/envtest/ovn.sh)
CONFORMANCE := -tags $(TAGS),conformance ./sim/conformance

.PHONY: servers
servers:
	hack/envtest/ovn.sh >/dev/null
	$(NICE) hack/envtest/build.sh >/dev/null

.PHONY: conformance
conformance: $(GOTESTSUM) servers ## compare the simulation with real Kubernetes and OVN servers (SCENARIO_TIME=10m for more scenarios than the sample, 0 for all)
	$(call go-test,conformance,$(CONFORMANCE) $(CONFORMANCE_FILTER) $(if $(SCENARIO_TIME),-timeout=0 -all-scenarios -scenario-time=$(SCENARIO_TIME) -part=$(SCENARIO_PART)),$(SERVERS) CONFORMANCE_SUMMARY=$(CURDIR)/$(RESULTS)/agreement.txt)
	@cat $(RESULTS)/agreement.txt

.PHONY: test-bats
test-bats: programs build $(if $(BATS_FILTER),first-build) $(BATS) $(BROWSER) ## bats tests of the command line and of the HTML report in a browser (BATS_FILES=hack/bats/cli.bats for all tests of a file)
	@mkdir -p $(RESULTS)
	@status=0; VMREPLAY=$(CURDIR)/bin/vmreplay $(COARSE) $(NICE_BATS) $(MEASURE)bats hack/bats/parallel.sh $(if $(filter 1,$(JOBS)),1,3) $(BATS_FILTER) -- $(BATS_FILES) | tee $(RESULTS)/bats.tap || status=$$?; \
	awk '/^ok /{ok++} /^not ok /{bad++} END{printf "bats: %d passed, %d failed\n", ok, bad}' $(RESULTS)/bats.tap | tee $(RESULTS)/bats.txt; exit $$status
	@! grep -iE '^ok .* # skip' $(RESULTS)/bats.tap
	@hack/gate/every-test-ran.sh <(sed '$(if $(BATS_FILTER),/^# bats test_tags=night$$/{N;d;})' $(BATS_FILES)) <$(RESULTS)/bats.tap

.PHONY: first-build
first-build: build
	@$(ONE_CORE) $(COARSE) hack/bats/first-build.sh

.PHONY: programs
programs:
	@hack/programs.sh tests

# prepare does what `make test` and `make conformance` cannot do at the same time: build the
# programs that both use, and call apt-get.
.PHONY: prepare
prepare:
	@hack/programs.sh tests $(C_COMPILER) ovsdb-tool:openvswitch-common
	hack/envtest/ovn.sh >/dev/null
	$(MAKE) build $(GOTESTSUM) $(DELVE)

.PHONY: picture
picture: programs build $(BROWSER) ## regenerate the screenshot of a timeline
	bin/vmreplay run scenarios/ovn/target-pod-not-created.yaml --variant none --quiet --report html=$(CACHE)/picture.html
	node hack/picture/picture.mjs $(CACHE)/picture.html hack/picture/timeline.png

.PHONY: lint
lint: $(LINT) ## golangci-lint, including all checks of go vet
	$(COARSE) $(NICE_IDLE) $(MEASURE)lint $(LINT) run ./...

.PHONY: fmt
fmt: $(LINT) ## format the Go files
	$(LINT) fmt ./...

.PHONY: bench
bench: ## Go benchmarks (BENCH=regexp, BENCH_TIME=1s)
	$(GO) test -run '^$$' -bench '$(BENCH)' -benchtime $(BENCH_TIME) -benchmem -timeout 60m $(PACKAGES)

.PHONY: bench-try
bench-try: build ## measure the CPU time and memory of try beside an earlier commit (BEFORE=binary); Linux only
	$(GO) run ./hack/trybench -before '$(BEFORE)'

.PHONY: bench-conformance
bench-conformance: servers ## measure how much faster a scenario and a suite run in the simulation than on a real server
	$(SERVERS) $(GO) test $(CONFORMANCE) -run '^$$' -bench SpeedRatio -benchtime 1x

.PHONY: fuzz
fuzz: ## run every fuzz target briefly (FUZZ_TIME=10s)
	hack/fuzz.sh $(FUZZ_TIME)

# Each part of `make night` is sized to end within an hour on two cores. .github/workflows/night.yaml runs each part
# that `make night-parts` prints as a separate job. The number at the end of a name says which share a part takes.
NIGHT_RACE := $(addprefix night-race-,$(shell seq 6))
NIGHT_BATS := $(addprefix night-bats-,$(shell seq 18))
NIGHT_CONFORMANCE := $(addprefix night-conformance-,$(shell seq 6))
NIGHT_SEARCH := $(addprefix night-search-,$(shell seq 4))
NIGHT_PARTS := $(NIGHT_RACE) $(NIGHT_BATS) $(NIGHT_CONFORMANCE) night-conformance-cases night-mutants night-mistakes night-repeat night-replays $(NIGHT_SEARCH)

.PHONY: night night-parts night-race night-bats night-conformance night-search $(NIGHT_PARTS)
night: $(NIGHT_PARTS) ## all the targets night-*; can take a day on two cores (make -k goes on after a failure)

night-parts: ## print the parts of make night, each of which is a target
	@printf '%s\n' $(NIGHT_PARTS)

night-race: $(NIGHT_RACE) ## all Go tests, including those of hack/night-tests.txt, with the race detector
$(NIGHT_RACE): night-race-%: build $(GOTESTSUM) $(DELVE)
	@hack/programs.sh $(C_COMPILER)
	$(call go-test,race,$(RACE) -run "$$(hack/night-go.sh $* $(words $(NIGHT_RACE)))" ./...,$(TEST_ENV) $(NICE))

night-bats: $(NIGHT_BATS) ## the bats tests in night-*.bats, and those with the tag night
$(NIGHT_BATS): night-bats-%: programs build $(BATS) $(BROWSER)
	@mkdir -p $(RESULTS)
	VMREPLAY=$(CURDIR)/bin/vmreplay hack/night-bats.sh $* $(words $(NIGHT_BATS)) | tee $(RESULTS)/$@.tap

night-conformance: $(NIGHT_CONFORMANCE) night-conformance-cases ## all eligible scenarios, API cases and workloads on real servers, in real time
$(NIGHT_CONFORMANCE): night-conformance-%:
	$(MAKE) conformance SCENARIO_TIME=0 SCENARIO_PART=$*/$(words $(NIGHT_CONFORMANCE)) CONFORMANCE_FILTER=-run=^TestScenarios
night-conformance-cases:
	$(MAKE) conformance SCENARIO_TIME=0 CONFORMANCE_FILTER=-skip=^TestScenarios

night-mutants: build $(GOTESTSUM) ## search for every planted bug in the built-in controllers
	$(call go-test,mutants,./sim/packs/mutants -all-mutants)

night-mistakes: build ## search for every planted bug in fixtures/operator
	hack/mistakes.sh

night-repeat: build $(GOTESTSUM) ## check that results repeat: the causes of 50 searches, and 1,000 pairs of runs
	$(call go-test,searches,./sim/internal/faults -run 'TestTwoRaces|TestOneRace' -searches 50)
	hack/seeds.sh

night-replays: build ## check that every finding of nine searches replays 100 times
	hack/replays.sh

night-search: $(NIGHT_SEARCH) ## search for a schedule that breaks the fixed variants wake and level (NIGHT="BUDGET SEED")
$(NIGHT_SEARCH): night-search-%: build
	PART=$*/$(words $(NIGHT_SEARCH)) hack/night.sh $(NIGHT)

.PHONY: release
release: ## build the release artifacts of a tagged commit into out/release (VERSION=v1.2.3 SYSTEMS="linux/amd64 darwin/arm64")
	hack/release/build.sh $(VERSION) out/release $(SYSTEMS)

.PHONY: clean
clean: ## remove everything that the targets above created
	rm -rf bin out $(CACHE) hack/bats/node_modules hack/browser/node_modules

# The tools take longer to build than they ever run. The standard library keeps its flags, because it is compiled already.
TOOL_FLAGS := $(call no-inlining,all) -gcflags=std=-dwarf=false

$(GOTESTSUM): hack/gotestsum/go.mod hack/gotestsum/go.sum
	cd hack/gotestsum && $(ONE_CORE) $(COARSE) $(GO) build $(TOOL_FLAGS) -ldflags='-s -w' -o $(CURDIR)/$@ gotest.tools/gotestsum
	@touch $@

$(DELVE): hack/delve/go.mod hack/delve/go.sum
	cd hack/delve && $(ONE_CORE) $(COARSE) $(GO) build $(TOOL_FLAGS) -ldflags='-s -w' -o $(CURDIR)/$@ github.com/go-delve/delve/cmd/dlv
	@touch $@

$(LINT): hack/lint/go.mod hack/lint/go.sum
	cd hack/lint && $(NICE) $(GO) build -ldflags='-s -w' -o $(CURDIR)/$@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint
	@touch $@

$(BATS): hack/bats/package.json hack/bats/package-lock.json | programs
	cd hack/bats && npm ci --no-audit --no-fund
	@touch $@

$(BROWSER): hack/browser/package.json hack/browser/package-lock.json | programs
	cd hack/browser && npm ci --no-audit --no-fund
	@touch $@
