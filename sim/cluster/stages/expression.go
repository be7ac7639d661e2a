package stages

import (
	"math/big"
	"math/rand/v2"
	"time"

	"github.com/itchyny/gojq"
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
	switch x := v.(type) {
	case map[string]any:
		all := make(map[string]any, len(x))
		for key, value := range x {
			all[key] = toJQ(value)
		}
		return all
	case []any:
		all := make([]any, len(x))
		for i, value := range x {
			all[i] = toJQ(value)
		}
		return all
	case int64:
		if int64(int(x)) != x {
			return big.NewInt(x)
		}
		return int(x)
	}
	return v
}
