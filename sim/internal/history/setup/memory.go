package setup

import (
	"encoding/json"
	"fmt"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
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
	Get(shard.RunKey) []byte
}

// A Recorder adds results to a journal.
type Recorder interface {
	Put(shard.RunKey, []byte)
}

// keyOfRun returns the key of a run. ok is false if the run is not recorded.
func keyOfRun(scenario shard.RunKey, variant string, o simulator.Options, confirm bool) (_ shard.RunKey, ok bool) {
	if o.Exchanges {
		return shard.RunKey{}, false
	}
	o.Runner, o.Second, o.Definition, o.References = nil, nil, nil, nil // they do not change the result
	options, err := shard.Encode(&o, "")
	return shard.KeyOf([]byte("run"), scenario[:], []byte(variant), options, fmt.Append(nil, confirm)), err == nil
}

// Outcome returns the recorded outcome of a schedule, or else that of play.
func (m *Memory) Outcome(key shard.RunKey, play func() (*faults.ScheduleOutcome, error)) (*faults.ScheduleOutcome, error) {
	if o := new(faults.ScheduleOutcome); json.Unmarshal(m.Records.Get(key), o) == nil {
		m.recalled.Add(1)
		return o, nil
	}
	m.made.Add(1)
	o, err := play()
	if m.Recorder != nil && err == nil && o.Status == string(run.Judged) { // a run may hang only because its machine is failing
		if data, err := json.Marshal(o); err == nil {
			m.Recorder.Put(key, data)
		}
	}
	return o, err
}

// Counts returns how many results were found, and how many runs had to be made.
func (m *Memory) Counts() (recalled, made int) { return int(m.recalled.Load()), int(m.made.Load()) }

// recall returns the recorded result of a case. If there is none, it runs the case and records the result.
func (m *Memory) recall(l *Loaded, o simulator.Options, c loop.Case) *run.Result {
	key, ok := keyOfRun(*l.key, l.variant(), simulate.Options(o, c), c.Confirm)
	if !ok {
		return l.simulate(o, c)
	}
	r := &run.Result{}
	if data := m.Records.Get(key); data != nil && shard.Decode(data, r, l.temp) == nil {
		m.recalled.Add(1)
		r.Scenario = l.Scenario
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
	r = l.simulate(o, c)
	if m.Recorder != nil && r.Status == run.Judged && !lacksKind.Load() {
		recorded := *r
		recorded.Scenario = nil
		if data, err := shard.Encode(&recorded, l.temp); err == nil { // otherwise the merge makes the run
			m.Recorder.Put(key, data)
		}
	}
	return r
}
