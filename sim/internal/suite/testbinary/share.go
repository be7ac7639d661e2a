package testbinary

import (
	"flag"
	"slices"
	"strings"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname declaredFuzzTargets main.fuzzTargets
var declaredFuzzTargets []testing.InternalFuzzTarget

// hasSpecs reports that the binary has declared a container, a spec or a set-up node of Ginkgo.
//
//go:linkname hasSpecs github.com/onsi/ginkgo/v2/internal.vmreplayHasNodes
var hasSpecs bool

//go:linkname canDivideSpecs github.com/onsi/ginkgo/v2/internal.vmreplayCanDivide
var canDivideSpecs bool

// divideHook gets all specs of the suite. The specs of an Ordered container have the same group.
//
//go:linkname divideHook github.com/onsi/ginkgo/v2/internal.vmreplayOnDivide
var divideHook func(textsAndPlaces [][2]string, groups []uint, isSelected []bool) (isOwn []bool)

// A divider leaves out the tests and specs of other shards.
type divider struct {
	*wire.BinaryShare
	host *host
	// shared names the Go tests that run in every shard, because each shard needs them to run its specs.
	shared []string
	// isWatching reports that hasSpecs stands only for the declarations since the start of the first test.
	isWatching bool
	// hasRunSpecs reports that RunSpecs has been called.
	hasRunSpecs bool
}

// takeShare implements wire.BinarySettings.Share. It must run after the packages are initialized, and before main reads the lists of tests.
func takeShare(h *host, share *wire.BinaryShare) {
	if share == nil {
		return
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	d := &divider{BinaryShare: share, host: h}
	d.divideGoTests()
	divideHook = d.divideSpecs
	h.divider = d
}

// runsSpecs reports whether a Go test is known to run Ginkgo. Such a test runs in every shard, even before any spec is
// declared, because the test itself may declare them. If any other test runs Ginkgo, its shard runs all specs.
func (d *divider) runsSpecs(name string) bool {
	if !canDivideSpecs {
		return false
	}
	isOnlyCandidate := hasSpecs && len(declaredTests) == 1
	return isOnlyCandidate || slices.Contains(d.Runners, name)
}

// watchDeclarations must be called at the start of each test. d may be nil.
func (d *divider) watchDeclarations() {
	if d != nil && !d.isWatching {
		d.isWatching = true
		hasSpecs = false
	}
}

// reportStrandedSpecs must be called at the end of the process. If a Go test has declared specs for a runner that another
// shard has, no shard can run those specs. They are therefore planned as one piece, which merge will miss. d may be nil.
func (d *divider) reportStrandedSpecs() {
	if d == nil || !d.isWatching || !hasSpecs || d.hasRunSpecs {
		return
	}
	stranded := wire.Test{Kind: wire.Spec, Name: "the specs that a Go test declares"}
	d.report(wire.TestDivision{OfSpecs: true, Digest: "stranded", Others: []wire.Test{stranded}})
}

func (d *divider) divideGoTests() {
	var tests []wire.Test
	var groups []uint
	add := func(name string) {
		groups = append(groups, uint(len(tests)))
		tests = append(tests, wire.Test{Kind: wire.GoTest, Name: name})
	}
	for _, test := range declaredTests {
		if d.runsSpecs(test.Name) {
			d.shared = append(d.shared, test.Name)
		} else {
			add(test.Name)
		}
	}
	for _, example := range declaredExamples {
		add(example.Name)
	}
	for _, target := range declaredFuzzTargets {
		add(target.Name)
	}
	shards, digest := d.Assign(tests, groups)
	division := wire.TestDivision{Digest: digest, Shared: d.shared}
	isForeign := map[string]bool{}
	for i, test := range tests {
		isForeign[test.Name] = shards[i] != d.Index
		d.enter(&division, test, shards[i])
	}
	declaredTests = slices.DeleteFunc(declaredTests, func(t testing.InternalTest) bool { return isForeign[t.Name] })
	declaredExamples = slices.DeleteFunc(declaredExamples, func(e testing.InternalExample) bool { return isForeign[e.Name] })
	declaredFuzzTargets = slices.DeleteFunc(declaredFuzzTargets, func(f testing.InternalFuzzTarget) bool { return isForeign[f.Name] })
	d.report(division)
	isIdle := len(division.Own)+len(d.shared) == 0 && len(division.Others) > 0
	if isIdle && d.HidesIdleness {
		setDefault("test.bench", "^$") // package testing does not warn if it was asked for benchmarks, and this pattern selects none
	}
}

// divideSpecs implements divideHook.
func (d *divider) divideSpecs(textsAndPlaces [][2]string, groups []uint, isSelected []bool) (isOwn []bool) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	all := slices.Repeat([]bool{true}, len(groups))
	if isPreview() {
		return all
	}
	d.hasRunSpecs = true
	if f := flag.Lookup("ginkgo.dry-run"); f != nil && f.Value.String() == "true" { // a script may use the list
		return all
	}
	division := wire.TestDivision{OfSpecs: true}
	if caller := d.host.scopes.All[*testscope.TestOfGoroutine()]; caller != nil { // TestMain may call RunSpecs too
		top, _, _ := strings.Cut(caller.Name, "/")
		if !slices.Contains(d.shared, top) {
			return all
		}
		division.Shared = []string{caller.Name}
	}
	var specs []wire.Test
	for _, spec := range textsAndPlaces {
		specs = append(specs, wire.Test{Kind: wire.Spec, Name: spec[0], Place: spec[1]})
	}
	shards, digest := d.Assign(specs, groups)
	division.Digest = digest
	for i, spec := range specs {
		isOwn = append(isOwn, shards[i] == d.Index)
		if isSelected[i] {
			d.enter(&division, spec, shards[i])
		}
	}
	d.report(division)
	return isOwn
}

func (d *divider) enter(division *wire.TestDivision, test wire.Test, shard int) {
	if shard == d.Index {
		division.Own = append(division.Own, test)
	} else {
		division.Others = append(division.Others, test)
	}
}

func (d *divider) report(division wire.TestDivision) {
	d.host.journal.Write(wire.JournalEntry{Plan: &wire.PlanPart{Division: &division}})
}
