package try

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/shard"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A memory holds the results of runs by their inputs. It is safe for concurrent use.
type memory struct {
	// get returns a recorded result, or nil. put records one, and is nil in a merge.
	get func(shard.Key) []byte
	put func(shard.Key, []byte)
	// recalled counts the results that were found, and made those that were not.
	recalled, made atomic.Int64
}

// A runFunc is sim.Run or sim.Judge.
type runFunc func(*testing.T, *sim.Story, string, sim.Options) *sim.Result

// recalling returns a function that returns the result of a run without faults: from the journals of a sharded
// search, or else from run. It reads the case's files now, so the function may be called after they are replaced.
func (s *session) recalling(run runFunc, c *plan.Case) func(sim.Options) *sim.Result {
	if s.memory() != nil {
		if scenario, err := s.keyOfScenario(c.Scenario); err == nil {
			return func(o sim.Options) *sim.Result { return s.recallRun(run, c, scenario, o) }
		}
	}
	return func(o sim.Options) *sim.Result { return run(s.Search.T, c.Scenario, c.Variant, o) }
}

func (s *session) recallRun(run runFunc, c *plan.Case, scenario shard.Key, o sim.Options) *sim.Result {
	m, temp := s.memory(), filepath.Base(s.files.temp)
	key, ok := keyOfRun(scenario, c.Variant, o)
	if !ok {
		return run(s.Search.T, c.Scenario, c.Variant, o)
	}
	r := &sim.Result{}
	if data := m.get(key); data != nil && shard.Decode(data, r, temp) == nil {
		m.recalled.Add(1)
		r.Story = c.Scenario
		return r
	}
	m.made.Add(1)
	var lacksKind atomic.Bool // the caller learns that from the call, which a record cannot repeat
	if find := o.Definition; find != nil {
		o.Definition = func(kind schema.GroupResource) string { lacksKind.Store(true); return find(kind) }
	}
	r = run(s.Search.T, c.Scenario, c.Variant, o)
	if m.put != nil && r.Status == sim.Judged && !lacksKind.Load() {
		recorded := *r
		recorded.Story = nil
		if data, err := shard.Encode(&recorded, temp); err == nil { // otherwise the merge makes the run
			m.put(key, data)
		}
	}
	return r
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

// keyOfScenario returns a hash of a scenario's file and of the files that the session has generated for it.
func (s *session) keyOfScenario(sc *sim.Story) (shard.Key, error) { return s.keyOfInputs(sc.Pos.File) }

// keyOfInputs returns a hash of the session's programs, CRDs and installation, and of further files.
func (s *session) keyOfInputs(files ...string) (shard.Key, error) {
	trees, err := s.treesText("")
	inputs := [][]byte{trees}
	for _, file := range append(files, filepath.Join(s.files.temp, workload.CRDFile), filepath.Join(s.files.temp, workload.InstallationFile)) {
		var text []byte
		if err == nil {
			text, err = os.ReadFile(file)
		}
		inputs = append(inputs, text)
	}
	return shard.KeyOf(inputs...), err
}

// recallOutcomes wraps the runner of a search, so that it runs only the schedules whose outcome is not recorded.
func (s *session) recallOutcomes(p *search.Player, runner search.Runner) (all search.Runner) {
	m := s.memory()
	scenario, err := s.keyOfScenario(p.Story)
	if err != nil {
		return runner
	}
	for _, play := range runner {
		all = append(all, func(schedule fault.Schedule) (*search.Outcome, error) {
			key := shard.KeyOf([]byte("schedule"), scenario[:], []byte(p.Identify(schedule)))
			o, err := m.outcome(key, func() (*search.Outcome, error) { return play(schedule) })
			if err == nil && s.isShard() { // the merge tells the causes apart, which takes further runs
				o.Cause = search.Cause{}
			}
			return o, err
		})
	}
	return all
}

// outcome returns the recorded outcome of a schedule, or else that of play.
func (m *memory) outcome(key shard.Key, play func() (*search.Outcome, error)) (*search.Outcome, error) {
	if o := new(search.Outcome); json.Unmarshal(m.get(key), o) == nil {
		m.recalled.Add(1)
		return o, nil
	}
	m.made.Add(1)
	o, err := play()
	if m.put != nil && err == nil && o.Status == string(sim.Judged) { // a run may hang only because its machine is failing
		if data, err := json.Marshal(o); err == nil {
			m.put(key, data)
		}
	}
	return o, err
}
