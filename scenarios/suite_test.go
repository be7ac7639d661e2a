package scenarios_test

import (
	"fmt"
	"maps"
	"os"
	"runtime"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
)

// bubble is the suite's *testing.T. A run needs one to create its synctest bubble, and a
// Ginkgo spec has none. Runs only borrow it and never fail it.
var bubble *testing.T

func TestScenarios(t *testing.T) {
	bubble = t
	// Only one goroutine of a run works at a time, so further threads only spin.
	if os.Getenv("GOMAXPROCS") == "" {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	RegisterFailHandler(Fail)
	RunSpecs(t, "scenarios")
}

// Every scenario must give its expected verdict under every variant, and the hash that each release has recorded.
// Select scenarios by label: --label-filter='kube-ovn && !slow'.
var _ = Describe("built-in scenarios", func() {
	released := releasedHashes()
	lost := maps.Clone(released)
	for _, scenario := range builtIn() {
		Describe(scenario.Pos.File, Label(labels(scenario)...), func() {
			for _, variant := range scenario.Variants() {
				name := scenario.Pos.File + " " + variant
				delete(lost, name)
				It("variant "+variant, func() { checkRun(scenario, variant, released[name]) })
			}
		})
	}
	It("include all released runs", func() { Expect(lost).To(BeEmpty()) })
})

// checkRun checks the verdict of a run, and compares its hash with those of the releases.
func checkRun(scenario *sim.Story, variant string, hashes map[string]string) {
	run := sim.Judge
	if len(hashes) > 0 {
		run = sim.Run // the hash shows that the run repeats
	}
	r := run(bubble, scenario, variant, sim.Options{Seed: 1})
	Expect(r.Surprise()).To(BeEmpty(), "%s\n%s", explain(r), replay(scenario, variant))
	for release, hash := range hashes {
		Expect(fmt.Sprintf("%016x", r.Trace.Hash)).To(Equal(hash),
			"the hash differs from that of %s; see docs/contributing/compatibility.md\n%s", release, replay(scenario, variant))
	}
}

func builtIn() []*sim.Story {
	all, err := packs.Simulator().Load()
	if err != nil {
		panic(err)
	}
	return all
}

// labels returns a scenario's controller type and labels, plus "control" if it is marked as one.
func labels(s *sim.Story) []string {
	all := append([]string{s.Type()}, s.Metadata.Labels...)
	if s.Metadata.Control {
		all = append(all, "control")
	}
	return all
}

func explain(r *sim.Result) string {
	text := r.Detail
	for _, c := range r.Checks {
		if !c.OK {
			text += fmt.Sprintf("%s: %s: %s\n", c.Pos, c.Name, c.Message)
		}
	}
	return text
}

func replay(s *sim.Story, variant string) string {
	return fmt.Sprintf("vmreplay show %s --variant %s --seed 1", s.Pos.File, variant)
}
