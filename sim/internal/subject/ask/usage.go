package ask

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/reads"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/nearest"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Usage finds the user's answers that no run uses. Such an answer usually has a typo, or is left over.
type Usage struct {
	Log     *notice.Log
	Subject *prepare.Subject

	// unused is nil until the first run.
	unused []usable
	// lacked holds the names of the variables and files that runs did not find, for suggestions.
	lacked []string
}

// A usable is an input that an answer supplies.
type usable struct {
	pos  syntax.Pos
	what string
	// name is what the operator would ask for, or "".
	name string
	used func(*simrun.Result) bool
}

// maxLacked bounds Usage.lacked.
const maxLacked = 1000

// Observe takes note of a run, which may be nil.
func (u *Usage) Observe(r *simrun.Result) {
	if r == nil || r.Trace == nil || r.Status != simrun.Judged {
		return
	}
	if u.unused == nil {
		u.unused = u.usables()
	}
	u.unused = slices.DeleteFunc(u.unused, func(one usable) bool { return one.used(r) })
	for _, read := range r.Reads {
		if len(u.unused) > 0 && len(u.lacked) < maxLacked && !read.Found && read.Name != "" && !slices.Contains(u.lacked, read.Name) {
			u.lacked = append(u.lacked, read.Name)
		}
	}
}

func (u *Usage) usables() []usable {
	all, o := []usable{}, u.Subject.Operator
	processes := diagnose.Processes(o)
	for _, a := range prepare.AnswersOf(u.Subject).List {
		if a.Env != "" && !slices.Contains(discover.DeclaredVariables(o), a.Env) {
			all = append(all, usable{a.Pos, "the variable " + a.Env, a.Env, readsPath(reads.Variable, a.Env)})
		} else if a.File != "" {
			all = append(all, usable{a.Pos, "the file " + a.File, a.File, readsPath(reads.File, a.File)})
		}
	}
	for _, a := range u.Subject.Answered {
		all = append(all, usable{pos: a.Pos, what: "the " + a.Ref().String(), used: func(r *simrun.Result) bool {
			return a.GetKind() == "Namespace" || a.GetKind() == "Node" || a.IsRBAC() || diagnose.Read(processes, r, a.Ref()) // the cluster itself uses these
		}})
	}
	for _, s := range u.Subject.Project.Systems {
		if s.Host != "" {
			stub := simrun.Advice{Kind: simrun.UnansweredHost, Subject: s.Host}
			all = append(all, usable{pos: s.Pos, what: "the stub for " + s.Host, used: func(r *simrun.Result) bool {
				return slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool { return stub.Covers(step.Point) })
			}})
		}
	}
	return all
}

// readsPath returns the test for a read of a variable, or of a file or something below it.
func readsPath(source reads.Type, name string) func(*simrun.Result) bool {
	return func(r *simrun.Result) bool {
		return slices.ContainsFunc(r.Reads, func(read lockstep.Read) bool {
			return reads.Type(read.Source) == source && (read.Name == name || strings.HasPrefix(read.Name, name+"/"))
		})
	}
}

// Report names the answers that no run has used. It is silent if nothing has run.
func (u *Usage) Report() {
	if u.unused == nil {
		return
	}
	for _, one := range u.unused {
		text := fmt.Sprintf("%s: no run used %s", one.pos, one.what)
		if meant := nearest.Word(one.name, u.lacked); one.name != "" && meant != "" && meant != one.name {
			text += "; the operator looked for " + meant
		}
		u.Log.Notify(notice.Warning, text)
	}
	all, s := prepare.AnswersOf(u.Subject).List, u.Subject
	for _, path := range discover.UnknownValues(s.Operator) {
		for _, a := range all {
			if slices.Contains(a.ChartPaths(), path) {
				u.Log.Notifyf(notice.Warning, "%s: the chart value %s changes nothing in %s", a.Pos, path, s.Operator.Source)
			}
		}
	}
}
