package checklint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

const ifOptional = "; if that is meant, add optional: true to it"

// An AnswerInput is something that an answer in the project file supplies to the operator.
type AnswerInput struct {
	Pos  scenario.Pos
	What string
	// Name is what the operator would ask for, or "".
	Name string
	Used func(*run.Result) bool
}

// AddInputs records which inputs a run has used.
func (r *Review) AddInputs(inputs []AnswerInput, result *run.Result) {
	if result.Status != run.Judged {
		return
	}
	for _, input := range inputs {
		problem := ""
		if !input.Used(result) {
			problem = "nothing used the answer with " + input.What + ifOptional
		}
		r.Add(input.Pos, problem)
	}
}

// reviewStubs adds the stubs of a run to its review. A stub that matches nothing often hides the bug: the request falls
// through to a general route, and never gets the answer that the scenario is about.
func reviewStubs(review *Review, r *run.Result, generated bool) {
	use, given := r.StubUse(), &r.Scenario.Given
	add := func(at scenario.Pos, optional bool, what, pattern string) {
		switch {
		case slices.Contains(use.Used, at):
			review.Add(at, "")
		case optional || pattern == "*" || generated && at.File == r.Scenario.Pos.File:
		default:
			hint := ""
			if near := nearest.Word(pattern, use.Asked); near == pattern {
				hint = " (that request was sent, but another field of this entry did not match, or an earlier entry answered)"
			} else if near != "" {
				hint = fmt.Sprintf(" (the nearest request was %q)", near)
			}
			review.Add(at, fmt.Sprintf("nothing used %s %q%s%s", what, pattern, hint, ifOptional))
		}
	}
	addRoute := func(route *scenario.Route) {
		add(route.Pos, route.Optional, "the route "+strings.ToLower(route.Method)+":", route.Path)
	}
	for _, s := range given.Systems {
		for i := range s.Routes {
			addRoute(&s.Routes[i])
		}
		for _, records := range s.Records {
			add(records.Pos, records.Optional, "the collection", records.Path)
		}
	}
	for _, a := range given.Applications {
		for i := range a.Routes {
			addRoute(&a.Routes[i].Route)
		}
	}
	for _, e := range given.Exec {
		add(e.Pos, e.Optional, "the stub of the command", e.Command)
	}
	for _, l := range given.Logs {
		add(l.Pos, l.Optional, "the stub of the log of", cmp.Or(l.Container, l.Match, "any container"))
	}
	for _, w := range given.Webhooks {
		onlyAllows := w.Deny == "" && w.Patch == "" && !w.Down
		add(w.Pos, w.Optional || onlyAllows, "the stub of the webhook", w.Name)
	}
}
