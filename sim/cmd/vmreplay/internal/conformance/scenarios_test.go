//go:build conformance

package conformance

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
)

var (
	allScenarios = flag.Bool("all-scenarios", false, "run all built-in scenarios, API cases and workloads on real servers, not only the samples")
	serverCount  = flag.Int("servers", 6, "the largest number of real servers that run scenarios concurrently")
	scenarioTime = flag.Duration("scenario-time", 0, "time limit for the scenarios on each server; 0 means no limit")
	onlyScenario = flag.String("scenario", "", "in place of the sample, make the runs that match this regular expression: kube-ovn/same-node/none")
)

// TestScenarios runs scenarios on real servers in real time, with the built-in controllers and the
// fakes as clients, and compares the outcomes with the simulation.
func TestScenarios(t *testing.T) {
	pattern, err := regexp.Compile(*onlyScenario)
	if err != nil {
		t.Fatal(err)
	}
	wanted, sample := inSample, !*allScenarios && *onlyScenario == ""
	if !sample {
		wanted = func(p *scenarioRun) bool { return pattern.MatchString(p.name()) }
	}
	tallies := map[string]*tally{}
	var all []*scenarioRun
	for _, controller := range controllers {
		c := newTally(controller)
		tallies[controller] = c
		all = append(all, scenarioRuns(t, controller, wanted, c.exclude)...)
	}
	chosen := choose(t, all, budget{servers: *serverCount, limit: *scenarioTime}, func(p *scenarioRun, reason string) { tallies[p.scenario.Type()].exclude(p, reason) })
	if len(chosen) == 0 {
		t.Fatal("expected at least one run on a real server, found none: check -scenario and -scenario-time")
	}
	servers := min(*serverCount, len(chosen))
	if sample {
		checkSample(t, tallies, all)
		servers = min(servers, sampleServers)
	}
	runAll(t, startControlPlanes(t, servers), chosen, func(p *scenarioRun, found []difference) {
		tallies[p.scenario.Type()].add(p, len(found) == 0)
		for _, d := range found {
			t.Errorf("%s: %s", p.name(), d)
		}
	})
	for _, controller := range controllers {
		for _, line := range tallies[controller].lines() {
			finalSummary.add(line[0], line[1])
		}
	}
}

// sampleServers is the number of servers for the sample. A further one would take as long to start as it saves.
const sampleServers = 3

// checkSample checks that every run in sampleRuns can be made on a real server, and that they cover
// every controller.
func checkSample(t *testing.T, tallies map[string]*tally, all []*scenarioRun) {
	t.Helper()
	if len(all) != len(sampleRuns) {
		t.Errorf("want the runs %v, found %d: one is excluded, or was renamed", sampleRuns, len(all))
	}
	for _, controller := range controllers {
		if !slices.ContainsFunc(all, func(p *scenarioRun) bool { return p.scenario.Type() == controller }) {
			t.Errorf("want a run of %s in the sample, found none", controller)
		}
		if c := tallies[controller]; len(c.excluded[excludedTiming]) > 0 {
			t.Errorf("%s: choose other runs for the sample", c.excludedLine(excludedTiming))
		}
	}
}

// startControlPlanes starts n control planes.
func startControlPlanes(t *testing.T, n int) []*controlPlane {
	t.Helper()
	servers := make([]*controlPlane, n)
	for i := range servers {
		servers[i] = newControlPlane(t)
	}
	return servers
}

// runAll makes the runs concurrently, one at a time on each server. It calls done after each run,
// never concurrently.
func runAll(t *testing.T, servers []*controlPlane, all []*scenarioRun, done func(*scenarioRun, []difference)) {
	t.Helper()
	queue := make(chan *scenarioRun, len(all))
	for _, p := range all {
		queue <- p
	}
	close(queue)
	var mu sync.Mutex
	var group sync.WaitGroup
	for _, server := range servers {
		group.Go(func() {
			for p := range queue {
				found, lagging := p.compareLive(t, func() (outcome, error) { return p.live(t, server) })
				mu.Lock()
				if lagging != "" {
					finalSummary.add("repeated", fmt.Sprintf("the first run of %s equaled the simulation in which %s", p.name(), lagging))
				}
				done(p, found)
				mu.Unlock()
			}
		})
	}
	group.Wait()
}

// live makes the run on a real server.
func (p *scenarioRun) live(t *testing.T, server *controlPlane) (outcome, error) {
	t.Helper()
	r, err := runLive(t.Context(), server, p.scenario, p.variant, p.length)
	if err != nil {
		return outcome{}, err
	}
	return outcomeOf(r), nil
}
