package loop

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxRemembered bounds the total cost of the runs whose results are kept for equal cases. A result holds a whole trace.
const maxRemembered = 20_000

// A cache lets equal cases run once. What it remembers depends only on the results that tasks have received, so a case
// costs the same with any number of workers.
type cache struct {
	// loaded holds the jobs whose results no task has received yet.
	loaded map[key]*job
	// recent holds the latest jobs whose results a task has received, and cost is their total cost.
	recent []*job
	cost   int
}

// jobFor gives a request the job that runs its case with the current inputs of its world, and returns that job.
func (c *cache) jobFor(r *request) *job {
	k := keyOf(&r.Case)
	if r.job != nil && r.job.key != k {
		c.abandon([]*request{r})
		r.job = nil
	}
	if i := slices.IndexFunc(c.recent, func(j *job) bool { return j.key == k }); i >= 0 {
		r.job = c.recent[i]
	} else if r.job == nil {
		r.job = c.load(k, &r.Case)
	}
	return r.job
}

func (c *cache) load(k key, of *Case) *job {
	if j := c.loaded[k]; j != nil {
		return j
	}
	j := &job{key: k, run: of.World.Load(*of)}
	if k.isShared() {
		if c.loaded == nil {
			c.loaded = map[key]*job{}
		}
		c.loaded[k] = j
	}
	return j
}

func (c *cache) remembers(j *job) bool { return slices.Contains(c.recent, j) }

// remember keeps the result of a job that a task has received.
func (c *cache) remember(j *job) {
	delete(c.loaded, j.key)
	if !j.key.isShared() || j.result.Status != run.Judged {
		return
	}
	c.recent, c.cost = append(c.recent, j), c.cost+CostOf(OperatorStart, len(j.result.Trace.Steps))
	for c.cost > maxRemembered {
		c.cost -= CostOf(OperatorStart, len(c.recent[0].result.Trace.Steps))
		c.recent = slices.Delete(c.recent, 0, 1)
	}
}

// abandon forgets the jobs of requests that get no result.
func (c *cache) abandon(requests []*request) {
	for _, r := range requests {
		if r.job != nil {
			delete(c.loaded, r.job.key)
		}
	}
}
