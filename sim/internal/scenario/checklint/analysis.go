package checklint

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Analysis examines the expressions of scenarios that have the same kinds. Concurrent runs may share it.
type Analysis struct {
	env       *expr.Env
	kinds     []expr.Kind
	resources []kind.Resource
	bootstrap func(kind string) []engine.Change

	premises sync.Map // source text -> []premise
	programs sync.Map // source text -> *expr.Program
}

// New returns the Analysis for the kinds of a simulator. bootstrap creates the objects that a cluster has without any write.
func New(c scenario.Catalog, resources []kind.Resource, bootstrap func(kind string) []engine.Change) *Analysis {
	return &Analysis{env: c.Env, kinds: c.Kinds, resources: resources, bootstrap: bootstrap}
}

func (a *Analysis) typeOf(name string) *kindType {
	return typeOfKind(&a.resources[slices.IndexFunc(a.resources, func(r kind.Resource) bool { return cmp.Or(r.Key, r.Kind) == name })])
}

// premisesOf returns the premises of an expression that has compiled.
func (a *Analysis) premisesOf(source string) []premise {
	if source == "" {
		return nil
	}
	if known, ok := a.premises.Load(source); ok {
		return known.([]premise)
	}
	var all []premise
	if t, err := a.typed(source); err != nil {
		all = []premise{{test: "false", never: "the expression could not be checked against the schemas: " + err.Error()}}
	} else {
		all = premisesOf(t)
	}
	a.premises.Store(source, all)
	return all
}

// program compiles an expression once. It returns nil if the expression is invalid.
func (a *Analysis) program(source string) *expr.Program {
	known, ok := a.programs.Load(source)
	if !ok {
		known, _ = a.env.Compile(source)
		a.programs.Store(source, known)
	}
	return known.(*expr.Program)
}

// firstTrue returns the first time at which an expression was true in a run.
func (a *Analysis) firstTrue(run *recording, source string) (time.Duration, bool) {
	if p := a.program(source); p != nil {
		return run.firstTrue(p)
	}
	return 0, false
}

// Mistakes returns a failed check for each part of a scenario's expressions that the schemas rule out: a field that cannot
// exist, or a comparison of different types. The run overrules a schema, because it may have replaced the CRD.
// Without a run, pass an empty trace.
func (a *Analysis) Mistakes(s *scenario.Scenario, run *engine.Trace) (all []check.Result) {
	examine := func(what string, e syntax.Expr) {
		for _, p := range a.premisesOf(e.Source) {
			if !p.impossible {
				continue
			}
			mistake := check.Result{Name: check.ExpressionsFitSchemas, Message: what + ": " + p.never, At: run.End, Pos: e.Pos, Vacuous: true, Symptom: p.test}
			if _, held := a.firstTrue(a.recordingOf(run), p.test); !held && !slices.Contains(all, mistake) {
				all = append(all, mistake)
			}
		}
	}
	for i := range s.Timeline {
		if when := s.Timeline[i].When; when != nil {
			examine("when", *when)
		}
	}
	for i := range s.Expect {
		traits, what := s.Expect[i].Demand.Traits(), fmt.Sprintf("check %q", s.Expect[i].Name)
		examine(what, traits.Cause)
		examine(what, traits.Condition)
	}
	return all
}
