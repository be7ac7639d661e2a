package fault

import (
	"reflect"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// smaller is implemented by effects that have simpler forms of the same type. Effects that are
// durations do not need it: they shrink to shorter durations.
type smaller interface {
	// Smaller returns the simpler forms, simplest first.
	Smaller() []engine.Effect
}

// shrinkDurations are the durations that shrinking tries.
var shrinkDurations = []time.Duration{
	5 * time.Millisecond, 20 * time.Millisecond, 100 * time.Millisecond, 500 * time.Millisecond,
	time.Second, 5 * time.Second, 20 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute,
}

// substituteDelays are the delays that shrinking tries in place of an effect. If one reproduces the
// failure, shorter ones are tried next.
var substituteDelays = []time.Duration{20 * time.Millisecond, time.Second, 20 * time.Second}

func shorter(than time.Duration) []time.Duration {
	for i, d := range shrinkDurations {
		if d >= than {
			return shrinkDurations[:i]
		}
	}
	return shrinkDurations
}

// less returns the simpler effects of the same type.
func less(e engine.Effect) []engine.Effect {
	if s, ok := e.(smaller); ok {
		return s.Smaller()
	}
	v := reflect.ValueOf(e)
	if v.Kind() != reflect.Int64 {
		return nil
	}
	var all []engine.Effect
	whole := time.Duration(v.Int())
	for _, d := range shorter(whole.Abs()) {
		if whole < 0 {
			d = -d
		}
		all = append(all, reflect.ValueOf(d).Convert(v.Type()).Interface().(engine.Effect))
	}
	return all
}

// Simpler returns simpler faults for the same decision point, in groups: delays, then more common
// types of fault, then weaker forms of the same fault. Each group starts with its weakest fault.
func Simpler(f engine.Fault) [][]engine.Fault {
	late := substituteDelays
	if f.Effect == nil {
		late = shorter(f.Delay)
	}
	delays := make([]engine.Fault, 0, len(late))
	for _, d := range late {
		delays = append(delays, engine.Fault{Point: f.Point, Delay: d})
	}
	all := [][]engine.Fault{delays}
	if f.Effect == nil {
		return all
	}
	for _, s := range faultTypes {
		if s.of == reflect.TypeOf(f.Effect) {
			break
		}
		if s.Instead != nil {
			all = append(all, []engine.Fault{{Point: f.Point, Effect: s.Instead}})
		}
	}
	var same []engine.Fault
	for _, e := range less(f.Effect) {
		same = append(same, engine.Fault{Point: f.Point, Effect: e})
	}
	all = append(all, same)
	if IsStall(f) {
		all = append(all, shorterStalls(f))
	}
	return all
}
