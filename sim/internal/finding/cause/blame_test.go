package cause

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The program jobs writes a Job and watches Pods. The program network watches Jobs, and writes a Port that a Pod needs.
func TestBlameAmongForks(t *testing.T) {
	omits := func(process, kind string) fork {
		return fork{fieldWrite: fieldWrite{process: process, object: engine.Ref{Kind: kind, Name: "a"}}}
	}
	makes := func(process, kind string) fork {
		return fork{fieldWrite: omits(process, kind).fieldWrite, isMade: true}
	}
	for _, c := range []struct {
		name, checked, faulted string
		forks                  []fork
		want                   string
	}{
		{"a dropped key stalls the neighbour", "Job", "scheduler", []fork{omits("network", "Port"), omits("kubelet", "Pod"), omits("jobs", "Job")}, "network"},
		{"the input never comes", "Port", "scheduler", []fork{omits("jobs", "Job"), omits("network", "Port")}, "jobs"},
		{"a wrong value is copied", "Port", "jobs", []fork{makes("jobs", "Job"), omits("network", "Port"), makes("network", "Port")}, "jobs"},
		{"another course is ignored", "Port", "jobs", []fork{omits("jobs", "Job"), makes("jobs", "Job"), omits("network", "Port")}, "network"},
		{"the other course begins unseen", "Port", "jobs", []fork{omits("jobs", "Task"), makes("jobs", "Job"), omits("network", "Port")}, "network"},
		{"a late program holds up a fake", "Job", "network", []fork{omits("kubelet", "Pod"), omits("jobs", "Job")}, "network"},
		{"only a fake differs", "Job", "network", []fork{omits("kubelet", "Pod")}, ""},
	} {
		for i := range c.forks {
			c.forks[i].at = time.Duration(i)
		}
		steps := func(late time.Duration) []engine.Step {
			return []engine.Step{
				{Point: engine.Point{Process: "jobs", Verb: "watch", Kind: "Pod"}},
				{Point: engine.Point{Process: "network", Verb: "watch", Kind: "Job"}},
				{Point: engine.Point{Process: c.faulted, Verb: "get", Kind: "Node"}, At: late},
			}
		}
		wrong := []oracle.Difference{{Object: engine.Ref{Kind: c.checked, Name: "a"}}}
		b := blame{
			Analyzer: &Analyzer{
				underTest: map[string]bool{"jobs": true, "network": true}, reference: reference{passes: true, steps: steps(0)},
				programs: ProcessSources{"jobs": {Module: "jobs"}, "network": {Module: "network"}},
			},
			run:    &run.Result{Trace: &engine.Trace{Steps: steps(time.Second)}, Violations: []run.OracleFailure{{Check: "ends", Differences: wrong}}},
			failed: &check.Result{Name: "ends", At: time.Minute},
			forks:  c.forks,
		}
		if got := b.amongForks(); got != c.want {
			t.Errorf("%s: blamed %q, want %q", c.name, got, c.want)
		}
		isNeglected := c.checked == "Port" && c.want == "network"
		if got := b.neglected(); (got != nil) != isNeglected {
			t.Errorf("%s: got the neglected write %+v", c.name, got)
		}
	}
}
