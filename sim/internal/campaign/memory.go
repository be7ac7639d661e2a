package campaign

import (
	"encoding/json"
	"path/filepath"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/shard"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Memory holds the results of runs by their inputs. Each shard of a search records its runs, and the merge then
// repeats the whole search, which finds almost every run recorded. A Memory is safe for concurrent use.
type Memory struct {
	Records Records
	// Recorder is nil in a merge.
	Recorder Recorder

	recalled, made atomic.Int64
}

// Records are the results in one or more journals.
type Records interface {
	// Get returns a recorded result, or nil.
	Get(shard.Key) []byte
}

// A Recorder adds results to a journal.
type Recorder interface {
	Put(shard.Key, []byte)
}

// keyOfRun returns the key of a run. ok is false if the run is not recorded.
func keyOfRun(scenario shard.Key, variant string, o sim.Options) (_ shard.Key, ok bool) {
	if o.Exchanges {
		return shard.Key{}, false
	}
	o.Runner, o.Second, o.Definition, o.References = nil, nil, nil, nil // they do not change the result
	options, err := shard.Encode(&o, "")
	return shard.KeyOf([]byte("run"), scenario[:], []byte(variant), options), err == nil
}

// outcome returns the recorded outcome of a schedule, or else that of play.
func (m *Memory) outcome(key shard.Key, play func() (*search.Outcome, error)) (*search.Outcome, error) {
	if o := new(search.Outcome); json.Unmarshal(m.Records.Get(key), o) == nil {
		m.recalled.Add(1)
		return o, nil
	}
	m.made.Add(1)
	o, err := play()
	if m.Recorder != nil && err == nil && o.Status == string(simrun.Judged) { // a run may hang only because its machine is failing
		if data, err := json.Marshal(o); err == nil {
			m.Recorder.Put(key, data)
		}
	}
	return o, err
}

// Counts returns how many results were found, and how many runs had to be made.
func (m *Memory) Counts() (recalled, made int) { return int(m.recalled.Load()), int(m.made.Load()) }

// recall returns the recorded result of a case. If there is none, it runs the case and records the result.
func (rn *Runner) recall(c Case, o sim.Options) *simrun.Result {
	m, temp := rn.Memory, filepath.Base(rn.Scratch.Dir)
	key, ok := keyOfRun(*c.Scenario.key, c.Scenario.plan.Cases[0].Variant, o)
	if !ok {
		return rn.simulate(c, o)
	}
	r := &simrun.Result{}
	if data := m.Records.Get(key); data != nil && shard.Decode(data, r, temp) == nil {
		m.recalled.Add(1)
		r.Story = c.Scenario.Story
		return r
	}
	m.made.Add(1)
	// The caller learns of a missing CRD from a call of Definition. A record cannot repeat that call.
	var lacksKind atomic.Bool
	if find := o.Definition; find != nil {
		o.Definition = func(kind schema.GroupResource) string {
			lacksKind.Store(true)
			return find(kind)
		}
	}
	r = rn.simulate(c, o)
	if m.Recorder != nil && r.Status == simrun.Judged && !lacksKind.Load() {
		recorded := *r
		recorded.Story = nil
		if data, err := shard.Encode(&recorded, temp); err == nil { // otherwise the merge makes the run
			m.Recorder.Put(key, data)
		}
	}
	return r
}

// Recall implements explore.Memory.
func (s *Searcher) Recall(p *search.Player, runner search.Runner) (all search.Runner) {
	scenario, err := s.Scratch.Key(p.Story.Pos.File)
	if err != nil {
		return runner
	}
	for _, play := range runner {
		all = append(all, func(schedule fault.Schedule) (*search.Outcome, error) {
			key := shard.KeyOf([]byte("schedule"), scenario[:], []byte(p.Identify(schedule)))
			o, err := s.Runner.Memory.outcome(key, func() (*search.Outcome, error) { return play(schedule) })
			if err == nil && s.Division != nil { // the merge tells the causes apart, which takes further runs
				o.Cause = search.Cause{}
			}
			return o, err
		})
	}
	return all
}
