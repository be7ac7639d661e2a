# The checks have three tiers; see docs/contributing/testing.md:
#   make test    go test with the tag tools, and the bats tests
#   .ci/run      make test, the linter, the race detector and the conformance tests
#   make night   what is too slow for every change
# Every target builds the Go tools that it needs. hack/ci/programs.sh installs or names other missing programs.

# The options are part of SHELL, because the make of macOS (3.81) ignores .SHELLFLAGS.
STRICT_BASH := bash -eu -o pipefail
SHELL := $(STRICT_BASH)
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
.NOTPARALLEL:

# No GOFLAGS are set here, so make and a plain go test compile the same files of this module.
GO ?= go
export GOTOOLCHAIN ?= local

# The nightly tests are left out unless PACKAGES or BATS_FILES is given.
GO_NIGHT = $(if $(filter file,$(origin PACKAGES)),,$(NIGHT_ENV))
BATS_FILTER = $(if $(filter file,$(origin BATS_FILES)),--filter-tags '!night')
# go test starts packages in this order, and runs each once. The slowest come first, so that none of them ends alone.
PACKAGES ?= ./sim/cmd/vmreplay/internal/suitetest ./sim/cmd/... ./sim/internal/agent ./sim/internal/build/checkout ./sim/internal/packs ./...
BATS_FILES ?= $(shell grep -L '^. bats file_tags=night' hack/bats/*.bats)
# The number of bats files that run at a time. Beside the Go tests, which fill all cores, they get half as many: with ten busy
# processes on two cores, a link takes a quarter more CPU time.
CORES := $(shell getconf _NPROCESSORS_ONLN)
JOBS ?= $(CORES)
JOBS_BESIDE_GO := $(shell echo $$((($(CORES) + 1) / 2)))
ROWS ?= 15
FUZZ_TIME ?= 10s
BENCH ?= .
BENCH_TIME ?= 1s

CACHE := .cache
RESULTS := $(CACHE)/results
GOTESTSUM := $(CACHE)/bin/gotestsum
DELVE := $(CACHE)/bin/dlv
BATS := hack/bats/node_modules/.package-lock.json
BROWSER := hack/browser/node_modules/.package-lock.json

# The race detector needs a C compiler, and makes tests three times slower.
RACE ?= -race
C_COMPILER = $(firstword $(shell $(GO) env CC)):build-essential
RACE_PACKAGES ?= $(shell hack/ci/race-packages.sh)

# `vmreplay version` prints the commit if git can read the checkout.
STAMP := $(shell git status >/dev/null 2>&1 && echo true || echo false)
# The tag disables kustomize's Go plug-ins, which need the slow external linker and make it keep every method. The binary is a
# fifth smaller without them. The tests and .golangci.yml have the tag too, so that no package is compiled twice.
TAGS := kustomize_disable_go_plugin_support
TEST_TAGS := $(TAGS),tools
BUILD_FLAGS := -buildvcs=$(STAMP) -tags=$(TAGS)

# With the default GOGC, the compiler spends about a fifth of its time collecting garbage. The limit keeps
# several compilers and linkers within a small machine. Neither variable is part of the build cache's keys, and the user's values win.
GC_ENV := GOGC=$(or $(GOGC),400) GOMEMLIMIT=$(or $(GOMEMLIMIT),2GiB)
# This flag gives the variables to the tools of go test, but not to the tests.
GC_FLAG := -toolexec='env $(GC_ENV)'
# Tools need no debug information. The standard library keeps its flags, because it is compiled already.
BUILD_TOOL := $(GC_ENV) $(GO) build -gcflags=all=-dwarf=false -gcflags=std= -ldflags='-s -w'

# The linter is built once for each go.sum and Go version. Its cache stays in the user's cache
# directory, so that a new checkout does not analyze Kubernetes again.
LINT_KEY := $(shell { $(GO) version; cat hack/tools/lint/go.sum; } | git hash-object --stdin | cut -c1-16)
LINT := $(CACHE)/bin/golangci-lint-$(LINT_KEY)

# $(call go-test,NAME,ARGUMENTS[,VARIABLES]) runs go test and saves the summary line for .ci/run. A skip that is
# not nightly fails the target, and so does a run without tests. The linter runs go vet. The timeout only ends a hang: on two
# slow cores, which it shares with all other tests, the package suitetest takes an hour.
define go-test
@mkdir -p $(RESULTS)
status=0; $(3) $(GOTESTSUM) --format pkgname-and-test-fails --hide-summary=skipped --jsonfile $(RESULTS)/$(1).json \
  --raw-command -- $(GO) test -json $(GC_FLAG) -vet=off -timeout 2h $(2) | tee $(RESULTS)/$(1).log || status=$$?; \
  grep ^DONE $(RESULTS)/$(1).log >$(RESULTS)/$(1).txt; exit $$status
@hack/ci/unexpected-skips.sh $(RESULTS)/$(1).json
@! grep -q '^DONE 0 tests' $(RESULTS)/$(1).txt || { echo "$(1): expected tests to run, found none"; false; }
endef
# Without this variable, each package that needs the command links it again.
TEST_ENV := VMREPLAY_UNDER_TEST="$(CURDIR)/bin/vmreplay"
NIGHT_ENV := VMREPLAY_NIGHT=1

.PHONY: help
help: ## list the targets
	@echo "usage: make TARGET"
	@echo
	@sed -nE 's/^([a-z-]+):[^#]*## (.*)$$/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 22

# Stack traces do not need the symbol table, and linking takes half as long without it.
.PHONY: build
build: ## build bin/vmreplay
	$(GC_ENV) $(GO) build $(BUILD_FLAGS) -ldflags='-s -w' -o bin/vmreplay ./sim/cmd/vmreplay

.PHONY: build-cover
build-cover: ## build bin/vmreplay-cover, which measures the controllers' coverage for explore --coverage
	$(GC_ENV) $(GO) build $(BUILD_FLAGS) -cover -covermode=atomic -coverpkg=./sim/internal/packs/...,./sim/cmd/vmreplay -o bin/vmreplay-cover ./sim/cmd/vmreplay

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
check: build $(LINT) ## before a push: format, lint and short tests of the packages changed since main (or BASE=COMMIT), and one scenario per pack
	@$(TEST_ENV) hack/ci/check.sh $(LINT) $(GC_FLAG) -tags $(TAGS)

# The recipe does not use the variable MAKE, with which a dry run would execute it and overwrite the log.
.PHONY: test
test: programs fixture-libraries $(GOTESTSUM) $(DELVE) $(BATS) $(BROWSER) ## the Go tests and the bats tests side by side, except the nightly ones
	JOBS=$(JOBS_BESIDE_GO) hack/ci/beside.sh test-bats make --no-print-directory --assume-old=build test-go

# Go commands that run at the same time do not wait for each other, so with an empty cache several tests would each compile
# the fixtures' client-go for the patched runtime. This target compiles it once. A failure is left for the tests to report.
.PHONY: fixture-libraries
fixture-libraries: build
	-bin/vmreplay test -C fixtures/examples/suite -c -o "$(CURDIR)/$(CACHE)/bin/suite.test" ./controller

.PHONY: test-go
test-go: build $(GOTESTSUM) $(DELVE) ## go test, with the tests that need Delve or make (PACKAGES=./sim/internal/engine for all tests of a package)
	$(call go-test,go,-tags $(TEST_TAGS) $(PACKAGES),$(TEST_ENV) $(GO_NIGHT))

.PHONY: night-go
night-go: build $(GOTESTSUM) $(DELVE) ## the Go tests that run only if VMREPLAY_NIGHT is set
	$(call go-test,night-go,-tags $(TEST_TAGS) $$(hack/ci/nightly-tests.sh),$(TEST_ENV) $(NIGHT_ENV))
	$(MAKE) bench-runtime

.PHONY: test-race
test-race: build $(GOTESTSUM) ## race detector on the small packages that start goroutines (RACE_PACKAGES=./... for all)
	@hack/ci/programs.sh $(C_COMPILER)
	$(call go-test,race,$(RACE) $(RACE_PACKAGES),$(TEST_ENV))

.PHONY: times
times: $(GOTESTSUM) ## print the slowest Go tests and bats tests of the last run (ROWS=15)
	@$(GOTESTSUM) tool slowest --jsonfile $(RESULTS)/go.json --num $(ROWS)
	@[ ! -e $(RESULTS)/bats.tap ] || sed -nE 's/^ok [0-9]+ (.*) in ([0-9]+ms)$$/\2 \1/p' $(RESULTS)/bats.tap | sort -rn | sed -n '1,$(ROWS)p'

# The real servers are built once and cached outside the checkout. Both scripts print the path of
# what they provide, or an error that names what the machine lacks.
SERVERS := KUBEBUILDER_ASSETS=$$(hack/envtest/build.sh) OVN_NB_SCHEMA=$$(hack/envtest/ovn.sh)
CONFORMANCE := -tags $(TAGS),conformance ./sim/cmd/vmreplay/internal/conformance
# Only the default folder is emptied, so that LOGS can collect the logs of several runs.
REQUEST_LOGS = $(abspath $(or $(LOGS),$(CACHE)/requests))
RECORD_SUITE = rm -rf $(CACHE)/requests && VMREPLAY_RECORD_REQUESTS='$(REQUEST_LOGS)' bin/vmreplay test -C '$(DIR)' -count=1 $(or $(ARGS),./...)

.PHONY: servers
servers:
	hack/envtest/ovn.sh >/dev/null
	$(GC_ENV) hack/envtest/build.sh >/dev/null

.PHONY: conformance
conformance: build $(GOTESTSUM) servers ## compare the simulation with real Kubernetes and OVN servers (SCENARIO_TIME=10m for more scenarios than the sample, 0 for all)
	$(call go-test,conformance,$(CONFORMANCE) $(if $(SCENARIO_TIME),-timeout=0 -all-scenarios -scenario-time=$(SCENARIO_TIME)),$(TEST_ENV) $(SERVERS) CONFORMANCE_SUMMARY=$(CURDIR)/$(RESULTS)/agreement.txt)
	@cat $(RESULTS)/agreement.txt

# The requests of a failing suite are compared too, and the target then fails.
.PHONY: conformance-suite
conformance-suite: build ## send the requests of any suite to a real kube-apiserver and compare the answers (DIR=checkout ARGS='./pkg/...', or LOGS=folder; MAX_REQUESTS=5000)
	@[ -n '$(DIR)$(LOGS)' ] || { echo "conformance-suite: expected DIR=checkout or LOGS=folder, found neither"; false; }
	assets=$$($(GC_ENV) hack/envtest/build.sh); status=0; \
	  $(if $(DIR),$(RECORD_SUITE) || status=$$?;) \
	  KUBEBUILDER_ASSETS=$$assets $(GO) test $(GC_FLAG) -vet=off -count=1 -timeout=0 -v $(CONFORMANCE) -run '^TestSuiteRequests$$' \
	    -request-logs='$(REQUEST_LOGS)' $(if $(MAX_REQUESTS),-max-requests=$(MAX_REQUESTS)); \
	  [ $$status = 0 ] || { echo "conformance-suite: the servers agree, but vmreplay test has ended with the exit code $$status"; false; }

.PHONY: test-bats
test-bats: programs build $(BATS) $(BROWSER) ## bats tests of the command line and of the HTML report in a browser (BATS_FILES=hack/bats/cli.bats for all tests of a file)
	@mkdir -p $(RESULTS)
	@status=0; VMREPLAY=$(CURDIR)/bin/vmreplay hack/bats/parallel.sh $(JOBS) --timing $(BATS_FILTER) -- $(BATS_FILES) | tee $(RESULTS)/bats.tap || status=$$?; \
	awk '/^ok /{ok++} /^not ok /{bad++} END{printf "bats: %d passed, %d failed\n", ok, bad}' $(RESULTS)/bats.tap | tee $(RESULTS)/bats.txt; exit $$status
	@! grep -iE '^ok .* # skip' $(RESULTS)/bats.tap
	@hack/gate/every-test-ran.sh <(sed '$(if $(BATS_FILTER),/^# bats test_tags=night/{N;d;})' $(BATS_FILES)) <$(RESULTS)/bats.tap

.PHONY: programs
programs:
	@hack/ci/programs.sh tests $(C_COMPILER)

# prepare does what `make test` and `make conformance` cannot do at the same time: build the
# programs and libraries that both use, and call apt-get.
.PHONY: prepare
prepare:
	@hack/ci/programs.sh tests $(C_COMPILER) ovsdb-tool:openvswitch-common
	hack/envtest/ovn.sh >/dev/null
	$(MAKE) build fixture-libraries $(GOTESTSUM) $(DELVE)

.PHONY: picture
picture: programs build $(BROWSER) ## regenerate the screenshot of a timeline
	bin/vmreplay run scenarios/ovn/target-pod-not-created.yaml --variant none --quiet --report html=$(CACHE)/picture.html
	node hack/generate/picture.mjs $(CACHE)/picture.html docs/timeline.png

# With an empty cache, the linter analyzes the source of every dependency, and needs more memory than a compiler.
.PHONY: lint
lint: $(LINT) ## golangci-lint, including all checks of go vet
	GOGC=$(or $(GOGC),400) GOMEMLIMIT=$(or $(GOMEMLIMIT),4GiB) $(LINT) run ./...

.PHONY: fmt
fmt: $(LINT) ## format the Go files
	$(LINT) fmt ./...

.PHONY: bench
bench: ## Go benchmarks (BENCH=regexp, BENCH_TIME=1s)
	$(GO) test -run '^$$' -bench '$(BENCH)' -benchtime $(BENCH_TIME) -benchmem -timeout 60m $(PACKAGES)

.PHONY: bench-runtime
bench-runtime: ## compare Go's own benchmarks with the patched runtime and with stock Go; Linux only
	$(GO) test -tags $(TAGS) ./sim/internal/suite/execute -run '^$$' -bench GoRuntime -benchtime 1x -timeout 60m

.PHONY: bench-try
bench-try: build ## measure the CPU time and memory of try beside an earlier commit (BEFORE=binary); Linux only
	$(GO) run ./hack/trybench -before '$(BEFORE)'

.PHONY: bench-fork
bench-fork: build ## measure the CPU time of a run, forked beside fresh (DIR=checkout ARGS=live-migration); Linux only
	$(GO) run ./hack/forkbench -dir '$(DIR)' -- $(ARGS)

.PHONY: bench-test
bench-test: build ## compare vmreplay test with go test on real envtest (DIR=checkout ARGS='./internal/...' OPTIONS=-help); Linux only
	$(GO) build -o $(CACHE)/bin/testbench ./hack/testbench
	KUBEBUILDER_ASSETS=$$(hack/envtest/build.sh) $(CACHE)/bin/testbench -dir '$(DIR)' $(OPTIONS) -- $(ARGS)

.PHONY: bench-conformance
bench-conformance: servers ## measure how much faster a scenario runs in the simulation than on a real server
	$(SERVERS) $(GO) test $(CONFORMANCE) -run '^$$' -bench SpeedRatio -benchtime 1x

.PHONY: fuzz
fuzz: ## run every fuzz target briefly (FUZZ_TIME=10s)
	hack/ci/fuzz.sh $(FUZZ_TIME)

include hack/night/night.mk

.PHONY: release
release: ## build the release artifacts of a tagged commit into out/release (VERSION=v1.2.3 SYSTEMS="linux/amd64 darwin/arm64")
	hack/release/build.sh $(VERSION) out/release $(SYSTEMS)

.PHONY: clean
clean: ## remove everything that the targets above created
	rm -rf bin out $(CACHE) hack/bats/node_modules hack/browser/node_modules

$(GOTESTSUM): hack/tools/gotestsum/go.mod hack/tools/gotestsum/go.sum
	cd hack/tools/gotestsum && $(BUILD_TOOL) -o $(CURDIR)/$@ gotest.tools/gotestsum
	@touch $@

$(DELVE): hack/tools/delve/go.mod hack/tools/delve/go.sum
	cd hack/tools/delve && $(BUILD_TOOL) -o $(CURDIR)/$@ github.com/go-delve/delve/cmd/dlv
	@touch $@

$(LINT): hack/tools/lint/go.mod hack/tools/lint/go.sum
	cd hack/tools/lint && $(BUILD_TOOL) -o $(CURDIR)/$@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint
	@touch $@

$(BATS): hack/bats/package.json hack/bats/package-lock.json | programs
	cd hack/bats && npm ci --no-audit --no-fund
	@touch $@

$(BROWSER): hack/browser/package.json hack/browser/package-lock.json | programs
	cd hack/browser && npm ci --no-audit --no-fund
	@touch $@
