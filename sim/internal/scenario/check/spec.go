package check

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Spec holds the compiled checks of one scenario. It is immutable, so concurrent runs may share
// it.
type Spec struct {
	replicas map[string][]string // the processes that compete for each Lease
	checks   []compiled
	programs []*expr.Program  // distinct expressions, shared between checks
	byKind   map[string][]int // the indexes of the programs that read each kind
	limiters []Limiter        // the work queue rate limiters that the backoff checks describe
}

// A compiled check refers to its expressions by their index in Spec.programs.
type compiled struct {
	*Check
	from syntax.Instant // the instant from which the check applies
	expr int            // the index of the condition, or -1
	when int            // the index of the trigger expression, or -1
}

func (c *compiled) check() *Check { return c.Check }

// Compile compiles the checks of a scenario. replicas maps each Lease to the processes that compete
// for it. An error gives the position of the invalid expression in the file, followed by a line and
// column relative to the start of the expression.
func Compile(checks []Check, replicas map[string][]string, env *expr.Env) (*Spec, error) {
	s := &Spec{byKind: map[string][]int{}, replicas: replicas, limiters: Limiters(checks)}
	known := map[string]int{} // program index by source text
	for i := range checks {
		check := &checks[i]
		if check.Demand == nil {
			return nil, fmt.Errorf("%s: check %q has no assertion: expected %s", check.Pos, check.Name, syntax.Either(Words.Names()))
		}
		traits := check.Demand.Traits()
		c := compiled{Check: check, from: traits.From}
		var err error
		if c.expr, err = s.program(traits.Condition, env, known); err != nil {
			return nil, fmt.Errorf("%w (in check %q)", err, check.Name)
		}
		if c.when, err = s.program(traits.Cause, env, known); err != nil {
			return nil, fmt.Errorf("%w (in the trigger of check %q)", err, check.Name)
		}
		s.checks = append(s.checks, c)
	}
	return s, nil
}

func (s *Spec) program(e syntax.Expr, env *expr.Env, known map[string]int) (int, error) {
	if e.Source == "" {
		return -1, nil
	}
	if i, ok := known[e.Source]; ok {
		return i, nil
	}
	p, err := env.Compile(e.Source)
	if err != nil {
		return -1, fmt.Errorf("%s: expression %w", e.Pos, err)
	}
	i := len(s.programs)
	known[e.Source] = i
	s.programs = append(s.programs, p)
	for _, kind := range p.Kinds() {
		s.byKind[kind] = append(s.byKind[kind], i)
	}
	return i, nil
}
