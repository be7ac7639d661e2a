package request

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// randomRule returns the rule of a test whose places are all covered. The rule goes on drawing from random.
func (s *survey) randomRule(random *rand.Rand) suite.Rule {
	if len(s.operations) == 0 {
		return nil
	}
	styles := []func(*rand.Rand) suite.Rule{s.fewFaults, s.fewFaults, s.priorities, s.noise}
	return s.Restrain(styles[random.IntN(len(styles))](random))
}

// randomDelay draws the long delay every other time, and otherwise any order of magnitude below it.
func (s *survey) randomDelay(random *rand.Rand) time.Duration {
	return time.Duration(math.Pow(float64(s.Long/time.Millisecond), min(2*random.Float64(), 1))) * time.Millisecond
}

// randomlyLate delays an operation, or the reply to a write.
func (s *survey) randomlyLate(o *suite.Operation, random *rand.Rand) engine.Fault {
	if o.IsWrite() && random.IntN(3) == 0 {
		return engine.Fault{Effect: fault.LateReply(s.randomDelay(random))}
	}
	return engine.Fault{Delay: s.randomDelay(random)}
}

// fewFaults has faults at a few points of the reference run.
func (s *survey) fewFaults(random *rand.Rand) suite.Rule {
	var rules []suite.Rule
	if len(s.failable) > 0 && random.IntN(4) == 0 {
		o := s.failable[random.IntN(len(s.failable))]
		all := errorsAt(o.Operation)
		rules = append(rules, runquery.At(o.Point).Gets(all[random.IntN(len(all))]))
	}
	for range 1 + random.IntN(3+len(s.operations)/25) {
		o := s.operations[random.IntN(len(s.operations))]
		rules = append(rules, runquery.At(o.Point).Gets(s.randomlyLate(o.Operation, random)))
	}
	return runquery.Either(rules...)
}

// priorities gives each watch, each controller and the test a speed of its own, as PCT does for threads: see package faults.
func (s *survey) priorities(random *rand.Rand) suite.Rule {
	type thread struct {
		actor, queue, watched string
		writes                bool
	}
	delays := map[thread]time.Duration{}
	return func(o *suite.Operation) engine.Fault {
		t := thread{actor: o.Actor, queue: o.Queue, writes: o.IsWrite()}
		if !o.ByTest() && !o.Reconciles {
			t.watched = o.Point.Kind
		}
		if _, drawn := delays[t]; !drawn {
			delays[t] = s.randomDelay(random) * time.Duration(random.IntN(2))
		}
		return engine.Fault{Delay: delays[t]}
	}
}

// noise is a loaded machine: a tenth of all operations are late.
func (s *survey) noise(random *rand.Rand) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		if random.IntN(10) > 0 {
			return engine.Fault{}
		}
		return s.randomlyLate(o, random)
	}
}
