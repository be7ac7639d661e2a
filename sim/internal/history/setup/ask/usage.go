package ask

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// AnswerUsage finds the user's answers that no run uses. Such an answer usually has a typo, or is left over.
type AnswerUsage struct {
	Log     *render.Log
	Subject *setup.OperatorUnderTest

	// unused is nil until the first run.
	unused []checklint.AnswerInput
	// lacked holds the names of the variables and files that runs did not find, for suggestions.
	lacked []string
}

// maxLacked bounds AnswerUsage.lacked.
const maxLacked = 1000

// Observe takes note of a run, which may be nil.
func (u *AnswerUsage) Observe(r *run.Result) {
	if r == nil || r.Trace == nil || r.Status != run.Judged {
		return
	}
	if u.unused == nil {
		u.unused = append(Inputs(u.Subject), u.hostStubs()...)
	}
	u.unused = slices.DeleteFunc(u.unused, func(one checklint.AnswerInput) bool { return one.Used(r) })
	for _, read := range r.Reads {
		if len(u.unused) > 0 && len(u.lacked) < maxLacked && !read.Found && read.Name != "" && !slices.Contains(u.lacked, read.Name) {
			u.lacked = append(u.lacked, read.Name)
		}
	}
}

// Inputs returns the variables, files and objects that the answers supply, without those of optional answers.
func Inputs(s *setup.OperatorUnderTest) []checklint.AnswerInput {
	all, o := []checklint.AnswerInput{}, s.Operator
	processes := diagnose.Processes(o)
	for _, a := range setup.AnswersOf(s).List {
		if a.Env != "" && !slices.Contains(discover.DeclaredVariables(o), a.Env) {
			all = append(all, checklint.AnswerInput{Pos: a.Pos, What: "the variable " + a.Env, Name: a.Env, Used: readsPath(diagnose.Variable, a.Env)})
		} else if a.File != "" {
			all = append(all, checklint.AnswerInput{Pos: a.Pos, What: "the file " + a.File, Name: a.File, Used: readsPath(diagnose.File, a.File)})
		}
	}
	for _, a := range s.Answered {
		all = append(all, checklint.AnswerInput{Pos: a.Pos, What: "the " + a.Ref().String(), Used: func(r *run.Result) bool {
			return a.GetKind() == "Namespace" || a.GetKind() == "Node" || a.IsRBAC() || diagnose.UsesObject(processes, r, a.Ref()) // the cluster itself uses these
		}})
	}
	return slices.DeleteFunc(all, func(input checklint.AnswerInput) bool {
		return slices.ContainsFunc(setup.AnswersOf(s).List, func(a operator.Answer) bool { return a.Optional && a.Pos == input.Pos })
	})
}

// hostStubs returns the stubs that the project file has for hosts.
func (u *AnswerUsage) hostStubs() (all []checklint.AnswerInput) {
	for _, s := range u.Subject.Project.Systems {
		if s.Host != "" {
			stub := run.Advice{Kind: run.UnansweredHost, Subject: s.Host}
			all = append(all, checklint.AnswerInput{Pos: s.Pos, What: "the stub for " + s.Host, Used: func(r *run.Result) bool {
				return slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool { return stub.Covers(step.Point) })
			}})
		}
	}
	return all
}

// readsPath returns the test for a read of a variable, or of a file or something below it.
func readsPath(source diagnose.ReadType, name string) func(*run.Result) bool {
	return func(r *run.Result) bool {
		return slices.ContainsFunc(r.Reads, func(read protocol.Read) bool {
			return diagnose.ReadType(read.Source) == source && (read.Name == name || strings.HasPrefix(read.Name, name+"/"))
		})
	}
}

// Report names the answers that no run has used. It is silent if nothing has run.
func (u *AnswerUsage) Report() {
	if u.unused == nil {
		return
	}
	for _, one := range u.unused {
		text := fmt.Sprintf("%s: no run used %s", one.Pos, one.What)
		if meant := nearest.Word(one.Name, u.lacked); one.Name != "" && meant != "" && meant != one.Name {
			text += "; the operator looked for " + meant
		}
		u.Log.Notify(render.Warning, text)
	}
}
