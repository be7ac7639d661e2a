package command

import (
	"context"
	"errors"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// ReproduceFromScenarios searches written scenarios, on built-in controllers or on the session's source tree.
func ReproduceFromScenarios(ctx context.Context, session *explore.Session, paths []string, r *directed.LogQuery) (*ReproduceResult, error) {
	starts, done, err := session.Starts(paths)
	if err != nil {
		return nil, err
	}
	defer done()
	source, err := sourceOf(&session.Selection, &starts[0], r.Report)
	if err != nil {
		return nil, err
	}
	var fakes []string
	for _, start := range starts {
		fakes = append(fakes, start.Scenario.Given.Fakes...)
	}
	source.FakeLogs = pipeline.FakeLogs(fakes)
	goal, err := directed.NewGoal(r, source)
	if err != nil {
		return nil, err
	}
	if len(r.Report.Manifests) > 0 {
		r.OnSection(render.Section{Label: "skipped", Text: "the report's manifests, because the scenario says which objects exist"})
	}
	temp, err := os.MkdirTemp("", "vmreplay-reproduce")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	untimed := *session
	untimed.For = 0 // the limit applies to all scenarios together
	w := &written{LogSearch: directed.NewLogSearch(goal), session: &untimed, temp: temp, result: &explore.SessionResult{Reports: []*finding.Report{}}}
	limited, release := stop.After(ctx, session.For)
	defer release()
	err = new(loop.Loop).Do(limited, func(t *loop.T) {
		var err error
		for i := range starts {
			err = errors.Join(err, w.add(t, &starts[i]))
		}
		if t.Check(err) {
			t.Check(w.Run(t, nil))
		}
	})
	if limited.Err() != nil { // the error is that of an abandoned run
		err = nil
	}
	if err = errors.Join(err, untimed.Close(true)); err != nil {
		return nil, err
	}
	return concludeReproduction(ctx, w.LogSearch, w.result, limited.Err() != nil), nil
}

// written is the search of written scenarios.
type written struct {
	*directed.LogSearch
	session *explore.Session
	temp    string
	result  *explore.SessionResult
}

// add runs a scenario without further faults, and makes it a start.
func (w *written) add(t *loop.T, original *explore.Seed) (err error) {
	if err := w.Goal.CheckSymptom(original.Scenario); err != nil {
		return err
	}
	s := &writtenScenario{written: w, builtIn: original.Tree == nil && !w.session.Selection.Trees.RealChoice().IsAny()}
	if s.derivation, err = pipeline.Derive(w.session, original, w.temp, w.Goal.Command); err != nil {
		return err
	}
	doc, err := s.amended(s.derivation.Variations)
	if err != nil {
		return err
	}
	text, err := doc.Bytes()
	if err != nil {
		return err
	}
	if s.start, err = s.derivation.Load(original.Scenario.Metadata.Name, text); err != nil {
		return err
	}
	if s.player, err = s.query(t).Open(t.Context()); err != nil {
		return err
	}
	r, _ := s.player.Probe(nil, false)
	w.Observe(&directed.Injectable{Action: original.Scenario.Pos.File, Searchable: s}, r)
	return nil
}

// A writtenScenario is the amended copy of a scenario that the user wrote. It implements directed.Searchable.
type writtenScenario struct {
	written *written
	// builtIn reports that only built-in controllers run, which start no programs.
	builtIn    bool
	derivation *pipeline.Derivation
	start      *explore.Seed
	player     *faults.Player
}

// amended returns the scenario with the restart probe and the report's symptom.
func (s *writtenScenario) amended(v history.Variations) (*yamledit.Document, error) {
	text, err := v.Probed()
	if err != nil {
		return nil, err
	}
	if text, err = s.written.Goal.Amendment().Apply(text); err != nil {
		return nil, err
	}
	doc, err := yamledit.Parse(text)
	if err == nil && !s.builtIn { // a replay must restrict started programs as the search does
		s.written.session.Selection.Trees.Isolation.Programs.Mark(doc.Root)
	}
	return doc, err
}

func (s *writtenScenario) Open(*loop.T) (*faults.Player, error) { return s.player, nil }

// query returns the search of the scenario as part of a task.
func (s *writtenScenario) query(t *loop.T) *faults.Query {
	q := s.written.session.Query(s.start, s.written.session.Options)
	q.Task, q.Workers.Jobs, q.Meter = t, 1, nil
	return q
}

func (s *writtenScenario) Confirm(t *loop.T, g *faults.GuidedFailure) (bool, error) {
	q := s.query(t)
	q.Options.Guided = g
	r, err := s.derivation.Search(t.Context(), s.start, q, pipeline.AddedHistory{})
	if r == nil {
		return false, err
	}
	s.derivation.AddTo(s.written.result, s.start, r, err)
	return len(r.Findings) > 0, nil
}

func (s *writtenScenario) Keep(schedule fault.Schedule) string {
	return s.derivation.Keep(s.written.Goal.NearestRecord(), directed.NearestFile, func(v history.Variations) ([]byte, error) {
		doc, err := s.amended(v)
		if err != nil {
			return nil, err
		}
		directed.SetRun(doc, schedule, s.player.Seed, s.player.Bound)
		return doc.Bytes()
	})
}
