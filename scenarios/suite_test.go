package scenarios_test

import (
	"fmt"
	"maps"
	"os"
	"runtime"
	"runtime/debug"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
)

// bubble is the suite's *testing.T. A run needs one to create its synctest bubble, and a
// Ginkgo spec has none. Runs only borrow it and never fail it.
var bubble *testing.T

// TestMain makes garbage collection rarer, as the command does, because a run allocates much and retains little.
func TestMain(m *testing.M) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
	m.Run()
}

// useOneThread saves CPU time until the test ends. Only one goroutine of a run works at a time, so further threads only spin.
func useOneThread(t *testing.T) {
	before := runtime.GOMAXPROCS(1)
	t.Cleanup(func() { runtime.GOMAXPROCS(before) })
}

func TestScenarios(t *testing.T) {
	useOneThread(t)
	bubble = t
	RegisterFailHandler(Fail)
	RunSpecs(t, "scenarios")
}

// Every scenario must give its expected verdict and its recorded hash under every variant.
// Of the variants that have the same run, one is checked here, and TestVariantsWithTheSameRun checks the others.
// Select scenarios by label: --label-filter='kube-ovn && !slow'.
var _ = Describe("built-in scenarios", func() {
	recorded := recordedHashes(Default, bubble)
	lost := maps.Clone(recorded)
	for i, scenario := range builtIn() {
		for _, variant := range scenario.Variants() {
			delete(lost, runName(scenario, variant))
		}
		Describe(scenario.Pos.File, Label(labels(scenario)...), func() {
			distinct, _ := splitVariants(scenario, i, recorded)
			for _, variant := range distinct {
				It("variant "+variant, func() { checkRun(Default, bubble, scenario, variant, recorded[runName(scenario, variant)]) })
			}
		})
	}
	It("include all recorded runs", func() { Expect(lost).To(BeEmpty()) })
})

func TestVariantsWithTheSameRun(t *testing.T) {
	if os.Getenv("VMREPLAY_NIGHT") == "" {
		t.Skip("nightly: TestScenarios makes each distinct run under one variant")
	}
	useOneThread(t)
	recorded := recordedHashes(NewWithT(t), t)
	for i, scenario := range builtIn() {
		_, repeating := splitVariants(scenario, i, recorded)
		for _, variant := range repeating {
			name := runName(scenario, variant)
			t.Run(name, func(t *testing.T) { checkRun(NewWithT(t), t, scenario, variant, recorded[name]) })
		}
	}
}

func runName(s *sim.LoadedScenario, variant string) string { return s.Pos.File + " " + variant }

// splitVariants returns one variant for each distinct run of the scenario with an index, and the other variants. Two
// variants have the same run if their recorded hashes and expected verdicts are equal. Each scenario begins with
// another variant, so that all variants have their turn.
func splitVariants(s *sim.LoadedScenario, index int, recorded map[string]string) (distinct, repeating []string) {
	variants, seen := s.Variants(), map[string]bool{}
	for i := range variants {
		variant := variants[(index+i)%len(variants)]
		run := fmt.Sprint(recorded[runName(s, variant)], s.Expected(variant))
		if seen[run] {
			repeating = append(repeating, variant)
		} else {
			distinct = append(distinct, variant)
		}
		seen[run] = true
	}
	return distinct, repeating
}

// checkRun checks the verdict of a run. The recorded hash shows that the run repeats.
func checkRun(g Gomega, t *testing.T, scenario *sim.LoadedScenario, variant, recorded string) {
	r := runOnce(t, scenario, variant)
	g.Expect(r.Surprise()).To(BeEmpty(), "%s\n%s", explain(r), replay(scenario, variant))
	g.Expect(hashOf(r)).To(Equal(recorded),
		"the run differs from that of %s; if that is intended, run go test ./scenarios -update\n%s", hashesFile, replay(scenario, variant))
}

func runOnce(t *testing.T, scenario *sim.LoadedScenario, variant string) *sim.Result {
	return sim.Run(t, scenario, variant, sim.Options{Seed: 1})
}

func builtIn() []*sim.LoadedScenario {
	all, err := packs.Simulator().Load()
	if err != nil {
		panic(err)
	}
	return all
}

// labels returns a scenario's controller type and labels, plus "control" if it is marked as one.
func labels(s *sim.LoadedScenario) []string {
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

func replay(s *sim.LoadedScenario, variant string) string {
	return fmt.Sprintf("vmreplay show %s --variant %s --seed 1", s.Pos.File, variant)
}
