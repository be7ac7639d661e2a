package scenarios_test

import (
	"fmt"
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
	RegisterFailHandler(Fail)
	RunSpecs(t, "scenarios")
}

// Every scenario must give its expected verdict under every variant.
// Select scenarios by label: --label-filter='kube-ovn && !slow'.
var _ = Describe("built-in scenarios", func() {
	for _, scenario := range builtIn() {
		Describe(scenario.Pos.File, Label(labels(scenario)...), func() {
			for _, variant := range scenario.Variants() {
				It("variant "+variant, func() {
					r := sim.Judge(bubble, scenario, variant, sim.Options{Seed: 1})
					Expect(r.Surprise()).To(BeEmpty(), "%s\n%s", explain(r), replay(scenario, variant))
				})
			}
		})
	}
})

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
