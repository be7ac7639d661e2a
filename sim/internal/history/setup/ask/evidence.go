package ask

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// evidence is what one run says about why a sample is blocked.
type evidence struct {
	subject *setup.OperatorUnderTest
	guesses []setup.Guess
	sample  *discover.Sample
	stage   guess.Stage
	run     *run.Result
	initial []objects.RepositoryObject

	failure diagnose.Complaint
	words   map[string]bool
	// suspects are the reads that got nothing, a guess, an answer or an object that the user could replace. The last
	// read comes first.
	suspects []suspect
	// site and blockers are set by locate. site is the line that makes the error, and may be zero.
	site     callstack.Frame
	blockers []coverage.Blocker
}

// A suspect is a read that may block the sample.
type suspect struct {
	diagnose.Read
	// guess describes what vmreplay has supplied. line is that of the user's answer, or 0.
	guess string
	line  int
	// object is what a read of an object got, or nil.
	object *objects.RepositoryObject
	// installed reports that the object is one that the cluster has anyway, such as a Namespace.
	installed bool
}

// cannotExist reports whether the read is for an object with an invalid name, such as the <name> of a template. The names
// of roles may have colons.
func (s *suspect) cannotExist() bool {
	return s.Type == diagnose.Object && s.Missing && s.Name != "" && len(validation.IsDNS1123Subdomain(strings.ReplaceAll(s.Name, ":", "-"))) > 0
}

func (k *Asker) examine(sample *discover.Sample, stage guess.Stage, run *run.Result) *evidence {
	e := &evidence{subject: k.Subject, guesses: k.Guesses.All, sample: sample, stage: stage, run: run, failure: diagnose.ComplaintOf(sample, run)}
	e.words, e.initial = e.failure.Words(), k.Subject.Operator.InitialObjects()
	for _, r := range slices.Backward(diagnose.ReadsOf(k.Subject.Operator, run)) {
		if s := e.suspectOf(r); s.Missing || s.guess != "" || s.line > 0 || s.object != nil {
			e.suspects = append(e.suspects, s)
		}
	}
	return e
}

// suspectOf adds to a read where its answer came from.
func (e *evidence) suspectOf(r diagnose.Read) suspect {
	s := suspect{Read: r}
	if r.Type == diagnose.Object {
		e.findObject(&s)
		s.Missing = s.Missing || e.isEmptyList(&r)
		return s
	}
	for _, a := range setup.AnswersOf(e.subject).List {
		if r.Type == diagnose.Variable && a.Env == r.Name || r.Type == diagnose.File && a.File == r.Name {
			s.line = a.Pos.Line
		}
	}
	if r.Type == diagnose.Call && !r.Missing {
		s.line = stubLine(e.subject.Project, r.Name)
	}
	if r.Type == diagnose.Argument {
		s.line = setup.AnswersOf(e.subject).Passing(strings.TrimLeft(r.Name, "-")).Pos.Line
	}
	for _, g := range e.guesses {
		if name, _, _ := strings.Cut(g.Value, "="); name == r.Name && (g.Kind == setup.GuessedFlag || g.Kind == setup.GuessedVariable || g.Kind == setup.GuessedFile) {
			s.guess = g.Text
		}
	}
	return s
}

// isEmptyList reports whether a read is a list that found nothing for an operator that does not start.
func (e *evidence) isEmptyList(r *diagnose.Read) bool {
	selector, err := labels.Parse(r.Selector)
	return err == nil && e.stage == guess.Exits && r.Name == "" && !r.FillsCache && !slices.ContainsFunc(e.initial, func(o objects.RepositoryObject) bool {
		return o.GetKind() == r.Kind && (r.Namespace == "" || r.Namespace == o.GetNamespace()) && selector.Matches(labels.Set(o.GetLabels()))
	})
}

// stubLine returns the line of the user's stub or application that may have answered a callee, or 0. A trace does not
// tell which pods or Service an address stands for, so any entry that names no host counts.
func stubLine(p *project.File, callee string) int {
	for _, a := range p.Applications {
		if a.Host == "" || run.MatchesHost(a.Host, callee) {
			return a.Pos.Line
		}
	}
	for _, s := range p.Systems {
		if s.Host == "" || run.MatchesHost(s.Host, callee) {
			return s.Pos.Line
		}
	}
	return 0
}

func (e *evidence) findObject(s *suspect) {
	is := func(o *objects.RepositoryObject) bool {
		return o.GetKind() == s.Kind && o.GetName() == s.Name && (s.Namespace == "" || s.Namespace == o.NamespaceOrDefault())
	}
	for _, a := range e.subject.Answered {
		if is(&a.RepositoryObject) {
			s.object, s.line = &a.RepositoryObject, a.Pos.Line
			return
		}
	}
	for i := range e.initial {
		if is(&e.initial[i]) {
			s.object, s.installed = &e.initial[i], true
			s.object.Cluster = s.object.GetNamespace() == ""
		}
	}
	for _, o := range e.sample.Accompanying() {
		if is(&o) {
			if s.object = &o; o.Guess != nil {
				s.guess = o.Guess.Text
			}
		}
	}
}

// isBlocked reports whether the run shows that the operator lacks something. A panic in a reconcile is a finding instead.
func (e *evidence) isBlocked() bool {
	switch {
	case e.stage != guess.Admitted:
		return true
	case !diagnose.FindHandler(e.subject.Operator, e.sample, e.run.Trace):
		return false // the kind may belong to another program of the repository
	case e.namedMissing() != nil || e.lackingCall() != nil:
		return true
	case len(e.failure.Texts) == 0 || len(e.run.Trace.Recovered) > 0 || slices.ContainsFunc(e.run.Exits, func(x run.Exit) bool { return x.Panicked }):
		return false
	}
	return !diagnose.HasChildren(e.sample, e.run.Trace) || diagnose.KeepsFailing(e.sample, e.run.Trace)
}

// locate finds the failure in the operator's source.
func (e *evidence) locate() {
	var misses []coverage.Miss
	for _, s := range e.suspects {
		if need, traced := s.Need(); traced && s.object == nil {
			misses = append(misses, coverage.Miss{Need: need, Callers: s.Callers, Kind: s.Kind})
		}
	}
	if len(e.run.Blocks) > 0 && e.stage != guess.Exits {
		e.blockers = e.subject.Code().Blockers(e.run.Blocks, misses)
	}
	module := e.subject.Module()
	index, err := logmatch.NewIndex(module)
	if err != nil || len(e.failure.Texts) == 0 { // the question is useful without the line
		return
	}
	for _, site := range index.Match(bugreport.LogLine{Text: e.failure.Texts[0]}).Sites { // the innermost error comes last
		file, _ := filepath.Rel(module, site.File) // cannot fail: the file is in the module
		at := coverage.Position{File: filepath.ToSlash(file), Line: site.Line}
		if site.Function == "" || e.subject.Code().Executed(e.run.Blocks, at) {
			e.site = callstack.Frame{File: at.File, Line: at.Line, Function: site.Function}
		}
	}
}

// exitBlocker returns the condition that ends every reconcile early and guards the most code, or nil.
func (e *evidence) exitBlocker() *coverage.Blocker {
	i := slices.IndexFunc(e.blockers, func(b coverage.Blocker) bool {
		return b.Outcome != coverage.NeverTrue && b.Outcome != coverage.NeverIterated
	})
	if i < 0 {
		return nil
	}
	return &e.blockers[i]
}
