package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A tally counts the runs of one controller for the summary.
type tally struct {
	controller   string
	runs, agreed int
	scenarios    map[string]bool           // scenarios with at least one real run
	excluded     map[string]map[string]int // number of runs, by reason and scenario
}

func newTally(controller string) *tally {
	return &tally{controller: controller, scenarios: map[string]bool{}, excluded: map[string]map[string]int{}}
}

// add counts a run that was made.
func (c *tally) add(p *scenarioRun, agreed bool) {
	c.runs++
	c.scenarios[p.scenario.Metadata.Name] = true
	if agreed {
		c.agreed++
	}
}

// exclude counts a run that was not made.
func (c *tally) exclude(p *scenarioRun, reason string) {
	if c.excluded[reason] == nil {
		c.excluded[reason] = map[string]int{}
	}
	c.excluded[reason][p.scenario.Metadata.Name]++
}

// lines returns the tally's lines of the summary, each a name and a value.
func (c *tally) lines() [][2]string {
	scenarios, runs := maps.Clone(c.scenarios), c.runs
	for _, excluded := range c.excluded {
		for scenario, n := range excluded {
			scenarios[scenario] = true
			runs += n
		}
	}
	lines := [][2]string{
		{"scenarios agreed", fmt.Sprintf("%d of %d runs of %s, in %d of its %d scenarios; %d runs excluded", c.agreed, c.runs, c.controller, len(c.scenarios), len(scenarios), runs-c.runs)},
	}
	for _, reason := range []string{excludedForced, excludedGC, excludedTiming, excludedTooLong} {
		if len(c.excluded[reason]) > 0 {
			lines = append(lines, [2]string{"  excluded", c.excludedLine(reason)})
		}
	}
	return lines
}

func (c *tally) excludedLine(reason string) string {
	n := 0
	var names []string
	for _, scenario := range slices.Sorted(maps.Keys(c.excluded[reason])) {
		n += c.excluded[reason][scenario]
		names = append(names, fmt.Sprintf("%s (%d)", scenario, c.excluded[reason][scenario]))
	}
	return fmt.Sprintf("%d runs of %s that %s: %s", n, c.controller, reason, strings.Join(names, ", "))
}
