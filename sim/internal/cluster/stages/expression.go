package stages

import (
	"math/big"
	"math/rand/v2"
	"time"

	"github.com/itchyny/gojq"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A subject is the input of expressions and templates: an object, with the run's clock and
// randomness.
type subject struct {
	content map[string]any
	now     time.Time
	started time.Time // when the stage controller started
	rand    *rand.Rand
	forJQ   any // content converted for jq, on demand
}

// A query returns values from an object. It returns nothing if the evaluation fails.
type query func(*subject) []any

// compileJQ compiles a jq expression. Its clock is the run's, and its local time zone is UTC.
func compileJQ(text string) (query, error) {
	parsed, err := gojq.Parse("def now: $now; def localtime: gmtime; def strflocaltime(f): strftime(f); " + text)
	if err != nil {
		return nil, err
	}
	code, err := gojq.Compile(parsed, gojq.WithVariables([]string{"$now"}))
	if err != nil {
		return nil, err
	}
	return func(s *subject) (all []any) {
		if s.forJQ == nil {
			s.forJQ = toJQ(s.content)
		}
		found := code.Run(s.forJQ, float64(s.now.UnixMicro())/1e6)
		for v, more := found.Next(); more; v, more = found.Next() {
			if _, failed := v.(error); failed {
				return nil
			}
			if v != nil {
				all = append(all, v)
			}
		}
		return all
	}, nil
}

// toJQ converts the numbers in decoded JSON to the types that gojq supports.
func toJQ(v any) any {
	return jsonobj.MapLeaves(v, func(leaf any) any {
		n, isInteger := leaf.(int64)
		if !isInteger {
			return leaf
		}
		if int64(int(n)) != n {
			return big.NewInt(n)
		}
		return int(n)
	})
}
