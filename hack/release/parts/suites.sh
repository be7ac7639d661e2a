# The parts of a record that build a test binary.

# The script holds the suite's sources, because the IDs depend on them. It has one command, because each links the suite.
record_races() {
  local order
  begin races
  cp -r "$checkout"/fixtures/examples/suite/{go.mod,go.sum,testdata/races} .
  line "checkout fixtures/examples/suite"
  cat >races/order_test.go <<'END'
package races

import (
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

var server *rest.Config

// The spec fails only with the orders of a map and the version of Kubernetes that FAILING_ORDER matches.
var _ = It("renders a map", func() {
	text := "order-"
	keys := map[string]bool{}
	for _, key := range "abcdefghijkl" {
		keys[string(key)] = true
	}
	for range 3 {
		for key := range keys {
			text += key
		}
		text += "-"
	}
	if version, err := discovery.NewDiscoveryClientForConfigOrDie(server).ServerVersion(); err == nil {
		text += version.GitVersion[:len("v1.00")]
		if version.EmulationMinor != "" && version.EmulationMinor != version.Minor {
			text = "an emulated version"
		}
	}
	Expect(text).NotTo(MatchRegexp(os.Getenv("FAILING_ORDER")))
})
END
  sed -i 's/^\tDeferCleanup(env.Stop)$/&\n\tserver = config/' races/suite_test.go
  # The search needs a failure that many seeds have. The replay then gets one that no other order has.
  FAILING_ORDER='order-[a-d]' exits 1 vmreplay test ./races --budget 30 --jobs 1 --save >&2
  order=$(grep -ohE 'order-([a-l]{12}-){3}v1\.[0-9]+' races/testdata/vmreplay/* | sort -u)
  variable "FAILING_ORDER=$order"
  line "# Saved races fail under the same IDs, with the release's order of maps and its version of Kubernetes."
  line "# The JSON of test keeps its fields."
  step 1 test ./races --budget 1 --jobs 1 --format json
  report races.json
  finish races races.json
}

# An empty package stands for envtest, so that nothing of Kubernetes is compiled.
record_real_envtest() {
  begin real_envtest
  mkdir -p library/pkg/envtest tests/real
  echo 'module sigs.k8s.io/controller-runtime' >library/go.mod
  echo 'package envtest' >library/pkg/envtest/envtest.go
  printf '%s\n' 'module example.com/real' 'go 1.25' 'require sigs.k8s.io/controller-runtime v0.22.5' \
    'replace sigs.k8s.io/controller-runtime => ./library' >go.mod
  cat >tests/real/real_test.go <<'END'
package real

import (
	"testing"

	_ "sigs.k8s.io/controller-runtime/pkg/envtest"
)

func TestReal(t *testing.T) {}
END
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'realEnvtest: [./tests/...]' >vmreplay.yaml
  line "# A package under realEnvtest runs as an ordinary test. The simulation would refuse this envtest."
  step 0 test ./tests/real -vet=off -v
  prints stdout "PASS: TestReal"
  finish .
}

# goroutines PACKAGE copies a package that needs no cluster. The script holds its sources, because the IDs depend on them.
goroutines() {
  cp -r "$checkout"/fixtures/examples/goroutines/{go.mod,"testdata/$1"} .
}

# saved_id PACKAGE prints the ID of the package's only saved finding.
saved_id() {
  local files=("$1"/testdata/vmreplay/*.yaml)
  ((${#files[@]} == 1)) || { echo "$1: expected one saved finding, found ${files[*]}" >&2; exit 1; }
  basename "${files[0]}" .yaml
}

record_stalls() {
  local id
  begin stalls
  goroutines stalls
  exits 1 vmreplay test ./stalls -run GapBeforeWatch --budget 20 --jobs 1 "$fixed_date" --save >&2
  id=$(saved_id stalls)
  line "# A saved stall fails after the ordinary tests have passed, and by its ID."
  step 1 test ./stalls -run GapBeforeWatch -vet=off
  prints stderr "$id"
  step 1 run "$id" --format json
  report run.json
  line "# A search finds the stall under the same ID."
  both rm -r stalls/testdata
  step 1 test ./stalls -run GapBeforeWatch --budget 20 --jobs 1 "$fixed_date" --save --format json
  report search.json
  finish .
}

record_data_races() {
  local id
  begin data_races
  goroutines tickets
  exits 1 vmreplay test ./tickets -run Visit -race --budget 1 --jobs 1 "$fixed_date" --save >&2
  id=$(saved_id tickets)
  line "# A saved data race replays with the detector although the command has no -race, and fails until it is fixed."
  step 1 test ./tickets -run Visit -vet=off
  prints stderr "$id"
  variable FIXED=1
  step 0 test --replay "$id"
  variable FIXED=
  line "# A search finds the data race under the same ID."
  both rm -r tickets/testdata
  step 1 test ./tickets -run Visit -race --budget 1 --jobs 1 "$fixed_date" --save --format json
  report search.json
  finish .
}

record_traces() {
  local root='$WORK' trace
  begin traces
  export XDG_CACHE_HOME=$PWD/.cache
  mkdir -p clock/year
  printf '%s\n' 'module example.com/clock' 'go 1.25' >clock/go.mod
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'simulate: [./year/...]' >clock/vmreplay.yaml
  cat >clock/year/year_test.go <<'END'
package year

import (
	"testing"
	"time"
)

func TestPasses(t *testing.T) {
	time.Sleep(time.Minute)
	if year := time.Now().Year(); year != 2001 {
		t.Errorf("the year is %d", year)
	}
}

func TestFails(t *testing.T) {
	t.Errorf("fails in %d", time.Now().Year())
}
END
  line "usecache .cache"
  line "cd clock"
  cd clock
  exits 1 vmreplay test ./year -vet=off --date=2001-05-01 >&2 2>"$work/stderr"
  trace=$(sed -n 's/^vmreplay: trace \([0-9a-f]\{8\}\).*/\1/p' "$work/stderr")
  line "# A trace in the user's cache shows each test with its verdict, at the date of the run."
  step 1 show "$trace"
  prints stdout "fails in 2001"
  step 0 show "$trace" --test Passes
  line "# A package under simulate runs on the simulated clock, and has the same trace."
  step 1 test ./year -vet=off --date=2001-05-01
  prints stdout "fails in 2001"
  prints stderr "$trace"
  cd ..
  finish clock .cache/vmreplay/test-runs
}

# The saved race and the key name different versions, so that one link of the suite shows both.
record_kubernetes() {
  local order
  begin kubernetes
  cp "$checkout"/fixtures/examples/suite/go.{mod,sum} .
  line "checkout fixtures/examples/suite"
  mkdir emulated
  cat >emulated/emulated_test.go <<'END'
package emulated

import (
	"os"
	"regexp"
	"testing"

	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// The test fails only with the orders of a map and the version of Kubernetes that FAILING_ORDER matches.
func TestRendersAMap(t *testing.T) {
	env := &envtest.Environment{}
	config, err := env.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer env.Stop()
	version, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	text := "order-"
	keys := map[string]bool{}
	for _, key := range "abcdefghijkl" {
		keys[string(key)] = true
	}
	for range 3 {
		for key := range keys {
			text += key
		}
		text += "-"
	}
	text += "minor" + version.Minor
	t.Log(text)
	if regexp.MustCompile(os.Getenv("FAILING_ORDER")).MatchString(text) {
		t.Error(text)
	}
}
END
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'kubernetes: "1.35"' >vmreplay.yaml
  FAILING_ORDER='order-[a-d]' exits 1 vmreplay test ./emulated --kubernetes 1.36 --budget 30 --jobs 1 "$fixed_date" --save >&2
  order=$(grep -ohE 'order-([a-l]{12}-){3}minor36' emulated/testdata/vmreplay/* | sort -u)
  variable "FAILING_ORDER=$order"
  line "# The suite runs on the version of the key kubernetes. A saved race fails with its own version and its order of maps."
  step 1 test ./emulated -vet=off -v "$fixed_date"
  prints stdout minor35
  prints stdout "PASS: TestRendersAMap"
  prints stderr "$(saved_id emulated)"
  finish emulated vmreplay.yaml
}

# prints_saved PACKAGE checks that the last step has named each saved finding of a package.
prints_saved() {
  local file
  for file in "$1"/testdata/vmreplay/*.yaml; do
    prints stderr "$(basename "$file" .yaml)"
  done
}

# The saved probes break each of the rules, in Ginkgo's specs and in a Go test.
record_probes() {
  local id
  begin probes
  cp -r "$checkout"/fixtures/examples/suite/{go.mod,go.sum,testdata/probes} .
  line "checkout fixtures/examples/suite"
  for id in $(vmreplay test ./probes --probes --budget 24 --jobs 1 "$fixed_date" --format json | jq -r '.[].findings[].id'); do
    exits 1 vmreplay test --replay "$id" --save >&2
  done
  line "# Saved probes fail a plain run under their IDs, and pass with the fixes."
  step 1 test ./probes -vet=off "$fixed_date"
  prints_saved probes
  variable FIXED=all
  step 0 test ./probes -vet=off "$fixed_date"
  variable FIXED=
  line "# A search finds a probe's mistake under the same ID. It is advice until it is saved."
  line "mv probes/testdata saved"
  mv probes/testdata saved
  step 0 test ./probes --probes -run TestTenants -ginkgo.focus=gets.an.address --budget 8 --jobs 1 "$fixed_date" --format json
  report search.json
  mv saved probes/testdata
  finish probes search.json
}

# The saved faults are the end of a second, a minute and a day, and a clock that stands still.
record_clock() {
  local search=(test ./clock --budget 40 --jobs 1 "$fixed_date")
  begin clock
  goroutines clock
  exits 0 vmreplay "${search[@]}" --baseline baseline.yaml --update-baseline >&2
  exits 1 vmreplay "${search[@]}" --save >&2
  line "# Saved faults of the clock fail a plain run under their IDs."
  step 1 test ./clock -vet=off "$fixed_date"
  prints_saved clock
  line "# A search finds them under the same IDs, which the baseline accepts."
  line "mv clock/testdata saved"
  mv clock/testdata saved
  step 0 "${search[@]}" --baseline baseline.yaml --format json
  report search.json
  mv saved clock/testdata
  finish .
}

# The script only merges, so it builds nothing.
record_test_shards() {
  local shard
  begin test_shards
  mkdir simulated ordinary
  printf '%s\n' 'module example.com/shards' 'go 1.25' >go.mod
  printf '%s\n' 'apiVersion: vmreplay/v1alpha1' 'kind: Project' 'simulate: [./simulated]' >vmreplay.yaml
  printf '%s\n' 'package ordinary' 'import "testing"' 'func TestOrdinary(t *testing.T) {}' >ordinary/ordinary_test.go
  cat >simulated/simulated_test.go <<'END'
package simulated

import (
	"os"
	"testing"
)

func TestPasses(t *testing.T) { t.Run("subtest", func(*testing.T) {}) }

func TestSkips(t *testing.T) { t.Skip() }

func TestMayFail(t *testing.T) {
	if os.Getenv("FAILS") != "" {
		t.Error("a planted failure")
	}
}
END
  for shard in 1/2 2/2; do
    exits 0 vmreplay test ./... "$fixed_date" --divide ./... --shard "$shard" --out passed >&2
    FAILS=1 vmreplay test ./... "$fixed_date" --divide ./... --shard "$shard" --out failed >&2 || (($? == 1))
  done
  line "# The results of shards merge, and keep their verdict and their tests."
  step 0 merge passed
  step 1 merge failed --report junit=junit.xml
  prints stdout TestMayFail
  both grep -q planted junit.xml
  line "# The result of one shard alone is refused."
  step 2 merge passed/1-of-2.tests.json
  finish passed failed
}

# The saved faults let the resource version gain a digit, for a test and for a controller that compare versions as text.
record_versions() {
  begin versions
  cp -r "$checkout"/fixtures/examples/suite/{go.mod,go.sum,testdata/earlier} .
  line "checkout fixtures/examples/suite"
  exits 1 vmreplay test ./earlier -run 'Version|Echo' --budget 24 --jobs 1 "$fixed_date" --save >&2
  line "# Saved faults of versions fail a plain run under their IDs."
  step 1 test ./earlier -vet=off "$fixed_date"
  prints_saved earlier
  finish earlier
}

# The search needs a failure that many seeds have. The replay then gets one that no other key and order have.
record_fast_paths() {
  local drawn
  begin fast_paths
  mkdir keys
  printf '%s\n' 'module example.com/keys' 'go 1.25' >go.mod
  cat >keys/keys_test.go <<'END'
package keys

import (
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"os"
	"regexp"
	"testing"
)

// The test fails only with the order of a map, the key and the later random bytes that FAILING_DRAW matches.
func TestDraws(t *testing.T) {
	text := "draw-"
	letters := map[string]bool{}
	for _, letter := range "abcdefghijkl" {
		letters[string(letter)] = true
	}
	for letter := range letters {
		text += letter
	}
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	text += fmt.Sprintf("-%x-%s", key.N.Bytes()[:8], rand.Text())
	if regexp.MustCompile(os.Getenv("FAILING_DRAW")).MatchString(text) {
		t.Error(text)
	}
}
END
  FAILING_DRAW='draw-[a-c]' exits 1 vmreplay test ./keys --budget 30 --jobs 1 "$fixed_date" --save >&2
  drawn=$(grep -ohE 'draw-[a-l]{12}-[0-9a-f]{16}-[A-Z2-7]{26}' keys/testdata/vmreplay/* | sort -u)
  variable "FAILING_DRAW=$drawn"
  line "# A finding with fastPaths: used replays with the same key, and with the same random bytes after it."
  step 1 run "$(saved_id keys)"
  finish .
}
