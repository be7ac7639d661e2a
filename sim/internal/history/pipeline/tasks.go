package pipeline

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Do executes a task, and all that it spawns, until the clock shows end. The tasks may also run the operators of other
// pipelines. cut reports that the time limit has ended the work.
func (p *Pipeline) Do(end time.Duration, task loop.Task, others ...*Pipeline) (cut bool, err error) {
	scopes := []*stop.Scope{p.Scope}
	for _, other := range others {
		scopes = append(scopes, other.Scope)
	}
	cut = p.Clock.Until(end, func() { err = p.DoAll(task) }, scopes...)
	return cut, err
}

// DoAll is Do for work that only a signal may end.
func (p *Pipeline) DoAll(task loop.Task) error {
	return p.Loop.Do(p.Scope.Context(), func(t *loop.T) {
		p.Attach(t)
		task(t)
	})
}

// Attach makes the pipeline the observer and the triage of a task, and of those that it spawns.
func (p *Pipeline) Attach(t *loop.T) {
	t.Observe = func(t *loop.T, c loop.Case, r loop.CaseResult) bool {
		p.Usage.Observe(r.Result)
		return p.Histories.Observe(t, c, r)
	}
	t.Triage = p.Report
}

// CreateSamples chooses and creates the samples, for a search that ends when the clock shows end. Preparation may restart
// the operator with other arguments, so no other task can execute beside it.
func (p *Pipeline) CreateSamples(end time.Duration) (created campaign.Created, err error) {
	_, err = p.Do(p.Clock.CreationEnd(end), func(t *loop.T) {
		var err error
		created, err = p.Learner.CreateSamples(t)
		t.Check(err)
	})
	p.Clock.Preparation = p.Clock.Elapsed()
	return created, err
}

// RunProjectFiles replays the project's own files, and then searches those that the user wrote until the time limit.
func (p *Pipeline) RunProjectFiles() error {
	if err := p.prepareProjectFiles(); err != nil {
		return err
	}
	if err := p.DoAll(p.ProjectFiles.Replay); err != nil {
		return err
	}
	_, err := p.Do(p.Clock.Limit, p.ProjectFiles.Search)
	return err
}
