package stages

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// compile compiles all expressions and templates of a KWOK Stage.
func (l *loader) compile(s *Stage) {
	if s.spec.Selector != nil {
		s.selectors = []func(*subject) bool{
			has("labels", s.spec.Selector.MatchLabels), has("annotations", s.spec.Selector.MatchAnnotations),
		}
		for i, r := range s.spec.Selector.MatchExpressions {
			s.selectors = append(s.selectors, l.requirement(fmt.Sprintf("spec.selector.matchExpressions[%d]", i), r))
		}
	}
	delay := &s.spec.Delay
	s.weight = l.value("spec.weightFrom", s.spec.WeightFrom, int64(s.spec.Weight), number)
	s.delay = l.value("spec.delay.durationFrom", delay.From, milliseconds(delay.Duration), duration)
	if delay.Jitter != nil || delay.JitterFrom != nil {
		otherwise := int64(-1)
		if delay.Jitter != nil {
			otherwise = milliseconds(delay.Jitter)
		}
		s.jitter = l.value("spec.delay.jitterDurationFrom", delay.JitterFrom, otherwise, duration)
	}
	for _, step := range s.spec.Steps {
		for _, p := range []*patch{step.Patch, step.Apply} {
			if p != nil {
				l.template(s, p)
			}
		}
	}
}

func milliseconds(n *int64) int64 {
	if n == nil {
		return 0
	}
	return int64(time.Duration(*n) * time.Millisecond)
}

// has returns a selector that requires the given labels or annotations.
func has(field string, wanted map[string]string) func(*subject) bool {
	return func(s *subject) bool {
		for name, value := range wanted {
			if found, is := fakekit.Field(s.content, "metadata", field, name).(string); !is || found != value {
				return false
			}
		}
		return true
	}
}

func (l *loader) requirement(field string, r requirement) func(*subject) bool {
	if r.CEL != nil {
		q := l.query(field+".cel.expression", compileCEL, r.CEL.Expression)
		return func(s *subject) bool { return slices.Equal(q(s), []any{true}) }
	}
	if r.JQ != nil {
		field, r.jq = field+".jq", *r.JQ
	}
	q := l.query(field+".key", compileJQ, r.Key)
	in := func(s *subject) bool { return slices.ContainsFunc(q(s), r.hasValue) }
	exists := func(s *subject) bool { return len(q(s)) > 0 }
	test := map[string]func(*subject) bool{
		"In": in, "NotIn": func(s *subject) bool { return !in(s) },
		"Exists": exists, "DoesNotExist": func(s *subject) bool { return !exists(s) },
	}[r.Operator]
	switch ofValues := r.Operator == "In" || r.Operator == "NotIn"; {
	case test == nil:
		l.report(field+".operator", "want In, NotIn, Exists or DoesNotExist, found %q", r.Operator)
	case ofValues != (len(r.Values) > 0):
		l.report(field+".values", "In and NotIn require values; Exists and DoesNotExist allow none")
	}
	return test
}

// hasValue reports whether a result is one of r.Values. A floating-point number never matches.
func (r *requirement) hasValue(found any) bool {
	switch found.(type) {
	case string, bool, int:
		return slices.Contains(r.Values, fmt.Sprint(found))
	}
	return false
}

func (l *loader) query(field string, compile func(string) (query, error), text string) query {
	q, err := compile(text)
	if err != nil {
		l.report(field, "%v", err)
	}
	return q
}

// A value computes a KWOK Stage's weight or duration, possibly from the object.
type value func(*subject) int64

// A converter turns the result of an expression into a weight or a duration, or reports false.
type converter func(found any, now time.Time) (int64, bool)

// value returns a function that evaluates e. That falls back to the argument "otherwise" if e is
// nil or has no usable result.
func (l *loader) value(field string, e *expression, otherwise int64, read converter) value {
	var q query
	switch {
	case e == nil:
		return func(*subject) int64 { return otherwise }
	case e.CEL != nil:
		q, read = l.query(field+".cel.expression", compileCEL, e.CEL.Expression), orNumber(read)
	case e.JQ != nil:
		q = l.query(field+".jq.expression", compileJQ, e.JQ.Expression)
	default:
		q = l.query(field+".expressionFrom", compileJQ, e.ExpressionFrom)
	}
	return func(s *subject) int64 {
		if all := q(s); len(all) > 0 {
			if n, ok := read(all[0], s.now); ok {
				return n
			}
		}
		return otherwise
	}
}

func number(found any, _ time.Time) (int64, bool) {
	n, err := strconv.ParseInt(fmt.Sprint(found), 0, 64)
	return n, err == nil
}

// duration converts a duration, or a timestamp to the time remaining until then.
func duration(found any, now time.Time) (int64, bool) {
	switch x := found.(type) {
	case time.Duration:
		return int64(x), true
	case time.Time:
		return int64(x.Sub(now)), true
	}
	text := fmt.Sprint(found)
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return int64(at.Sub(now)), true
	}
	d, err := time.ParseDuration(text)
	return int64(d), err == nil
}
