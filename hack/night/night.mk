# The nightly checks, which find what .ci/run cannot. Each part is a target, and a job of .github/workflows/night.yaml.
# A bats test joins night-PART with the tags night,PART. A Go test joins night-go by calling night.Enabled in its own function.

NIGHT_COMPUTING := night-mistakes night-mistakes-fleet night-mutants night-go night-guides night-commands night-repeat night-builds night-latest night-race
# These parts run real servers in real time, and mostly wait.
NIGHT_WAITING := night-conformance night-confirm
NIGHT_PARTS := $(NIGHT_COMPUTING) $(NIGHT_WAITING)

.PHONY: night night-parts $(NIGHT_PARTS)

# However a part ends, its servers and operators end with it.
night $(NIGHT_PARTS): private SHELL := hack/night/contain.sh $(STRICT_BASH)

# A real server that gets no CPU answers late, which a comparison would report as a difference. So the other parts yield.
night: programs build $(BATS) $(GOTESTSUM) ## all parts of the nightly run; a failing part does not stop the others
	env --default-signal=INT $(MAKE) --keep-going $(NIGHT_WAITING) & \
	  status=0; nice $(MAKE) --keep-going $(NIGHT_COMPUTING) || status=$$?; wait $$! && exit $$status

night-parts: ## print the parts of make night, each of which is a target
	@printf '%s\n' $(NIGHT_PARTS)

define night-bats
@mkdir -p $(RESULTS)
VMREPLAY="$(CURDIR)/bin/vmreplay" hack/night/bats.sh $(@:night-%=%) | tee $(RESULTS)/$@.tap
endef

night-mistakes: programs build $(BATS) ## try finds each planted mistake once, and nothing in a correct fixture
	$(night-bats)

night-mistakes-fleet: programs build $(BATS) ## the same for fixtures/examples/fleet, whose searches are the largest
	$(night-bats)

night-mutants: build $(GOTESTSUM) ## explore finds the mutants of the built-in controllers, and nothing in their fixed variants (NIGHT="BUDGET SEED")
	$(call go-test,mutants,-tags $(TAGS) ./sim/internal/packs/mutants -run '^TestMutants$$' -all-mutants,$(NIGHT_ENV))
	hack/night/search.sh $(NIGHT)

night-guides: programs build $(BATS) ## the commands of the guides that make test leaves out or makes smaller
	$(night-bats)

night-commands: programs build $(BATS) $(BROWSER) ## diff, reproduce, export, shards and the HTML report on large inputs
	$(night-bats)

night-repeat: programs build $(BATS) $(GOTESTSUM) ## runs, findings and causes repeat, with many seeds and with any number of jobs
	$(night-bats)
	$(call go-test,searches,./sim/internal/search/faults -run 'TestTwoRaces|TestOneRace' -searches 10)

night-builds: programs build $(BATS) ## other versions of Go and of the libraries, suites for arm64, go install, and a release
	$(night-bats)

night-latest: programs build $(BATS) ## a suite, a search and a replay with the latest releases of Ginkgo, Gomega, controller-runtime and client-go
	$(night-bats)

# These packages link Kubernetes, which takes a quarter of an hour to compile for the race detector. So test-race leaves them out.
night-race: build $(GOTESTSUM) ## the race detector on the worker pools
	@hack/ci/programs.sh $(C_COMPILER)
	$(call go-test,race-loop,$(RACE) ./sim/internal/search/loop)
	$(call go-test,race-pools,$(RACE) -tags $(TAGS) -run '^TestWorkerPools$$' ./sim/cmd/vmreplay,$(TEST_ENV) $(NIGHT_ENV))

night-conformance: ## make conformance with all cases and fixtures in place of its samples, and with a quarter of an hour of scenarios
	$(MAKE) conformance SCENARIO_TIME=15m

night-confirm: programs build $(BATS) ## confirm shows the planted mistakes on real servers, and none without them
	$(night-bats)
