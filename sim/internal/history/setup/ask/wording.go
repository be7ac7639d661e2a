package ask

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

const (
	// maxFrames is how many callers of a read a question names.
	maxFrames = 3
	// maxError is how many bytes of an error a question quotes.
	maxError = 600
)

// question returns the one question about the sample.
func (e *evidence) question() render.Question {
	e.locate()
	q := render.Question{Kind: e.sample.GetKind(), Key: operator.AnswersKey, Blank: operator.Blank}
	o, blamed := e.subject.Operator, e.blame()
	switch unknown := setup.AnswersOf(e.subject).Passing(diagnose.UnknownFlag(e.run.Trace)); {
	case unknown.Args != nil:
		e.askForArguments(&q)
		q.Text, q.Replaces = e.problem()+", because it does not know a flag of your answer. What is the flag's name?", unknown.Pos.Line
	case e.lackingGroup() != "":
		e.askForCRD(&q, e.lackingGroup())
	case blamed != nil && blamed.cannotExist():
		e.askForSample(&q)
		q.Callers, q.Notes = positions(blamed.Callers), append(q.Notes, fmt.Sprintf("the sample refers to %s, but no object can have that name", &blamed.Read))
	case blamed != nil:
		e.askAbout(&q, blamed)
	case len(o.InitFiles) > 0:
		f := o.InitFiles[0]
		e.askAbout(&q, &suspect{Read: diagnose.Read{Type: diagnose.File, Name: f.Path, Missing: true}})
		q.Text = fmt.Sprintf("%s, and runs without the file %s. What is in that file?", e.problem(), f.Path)
		q.Notes = append(q.Notes, "with the file, the operator gets the installation's "+strings.Join(f.Args, " "),
			"if the "+q.Kind+" need not use the file, answer with {sample: PATH} instead")
	case e.stage == guess.Exits:
		e.askForArguments(&q)
	case !diagnose.FindHandler(o, e.sample, e.run.Trace):
		e.askForProgram(&q)
	default:
		e.askForSample(&q)
	}
	e.quote(&q)
	e.place(&q)
	return q
}

// problem says in a clause what goes wrong.
func (e *evidence) problem() string {
	switch {
	case e.stage == guess.Exits:
		return "The operator does not start"
	case len(e.run.Exits) > 0: // a webhook that is down also gets the sample rejected
		return "The operator exits"
	case e.stage == guess.Rejected:
		return "The " + e.sample.GetKind() + " is rejected"
	default:
		return "The " + e.sample.GetKind() + " does not become ready"
	}
}

// quote adds the operator's words, and their place in the source.
func (e *evidence) quote(q *render.Question) {
	texts := e.failure.Texts
	if len(texts) == 0 && len(e.run.Exits) > 0 {
		texts = []string{e.run.Exits[0].Summary()}
	}
	for _, text := range texts {
		text = mask.Foreign(text)
		if over := len(text) - maxError; over > 0 { // a Go error starts with what failed, and ends with the cause
			text = strings.ToValidUTF8(text[:maxError/2]+" … "+text[maxError/2+over:], "")
		}
		q.Errors = append(q.Errors, text)
	}
	if q.ErrorSource = strings.Join(positions(e.failure.Callers), ", called from "); e.site.Line > 0 {
		q.ErrorSource = positions([]callstack.Frame{e.site})[0]
	}
	if b := e.exitBlocker(); b != nil {
		q.Statements = b.Statements
		q.Notes = append(q.Notes, strings.TrimSuffix(fmt.Sprintf("%d statements wait behind `%s` at %s: %s", b.Statements, b.Source, b.Position, b.NeedsText()), ": "))
	}
}

func positions(frames []callstack.Frame) (all []string) {
	for _, f := range frames[:min(len(frames), maxFrames)] {
		all = append(all, fmt.Sprintf("%s:%d", f.File, f.Line))
	}
	return all
}

// askAbout asks for what a read lacks.
func (e *evidence) askAbout(q *render.Question, s *suspect) {
	q.Type, q.Name, q.Callers, q.Replaces = string(s.Type), s.Name, positions(s.Callers), s.line
	ask := ""
	switch s.Type {
	case diagnose.Argument:
		ask, q.Entry = "Which value does it need?", map[string]any{"args": []any{s.Name + "=" + operator.Blank}}
	case diagnose.Variable:
		ask, q.Entry = "Which value does it need?", map[string]any{"env": s.Name, "value": operator.Blank}
	case diagnose.File:
		ask, q.Entry = "What is in that file?", map[string]any{"file": s.Name, "value": operator.Blank}
		if origin := discover.FileOrigin(e.subject.Operator, s.Name); origin != "" {
			q.Notes = append(q.Notes, origin)
		}
		if s.line == 0 {
			q.Notes = append(q.Notes, "to copy a file or folder of the repository, write from: PATH in place of value")
		}
	case diagnose.Program:
		ask = "Can you install it on this machine?"
		q.Notes = append(q.Notes, "put the program on your PATH, or replace the Go function that starts it, with vmreplay fake")
	case diagnose.Call:
		ask = "What does a healthy system answer?"
		e.proposeStub(q, s)
	case diagnose.Object:
		ask, q.Name = "What does it hold in a working cluster?", s.Ref().String()
		e.proposeObject(q, s)
	}
	switch {
	case s.line > 0 && s.Type == diagnose.Call:
		q.Text = fmt.Sprintf("%s with your stub for %s. %s", e.problem(), s.Name, ask)
	case s.line > 0:
		q.Text = fmt.Sprintf("%s with your answer for %s. %s", e.problem(), &s.Read, ask)
	case s.guess != "" && s.Type == diagnose.Call:
		q.Text = fmt.Sprintf("%s with a guessed answer from %s. %s", e.problem(), s.Name, ask)
	case s.guess != "":
		q.Text = fmt.Sprintf("%s with what was guessed for %s. %s", e.problem(), &s.Read, ask)
		if s.object == nil {
			q.Notes = append(q.Notes, "the guess is "+s.guess)
		}
	case s.object != nil && s.object.From != "":
		q.Text = fmt.Sprintf("%s with %s of %s. %s", e.problem(), &s.Read, s.object.From, ask)
	case s.object != nil:
		q.Text = fmt.Sprintf("%s with %s as it is. %s", e.problem(), &s.Read, ask)
	default:
		q.Text = fmt.Sprintf("%s without %s. %s", e.problem(), &s.Read, ask)
	}
}

// lackingGroup returns a kind or API group that the cluster lacks and without which the operator fails, or "".
func (e *evidence) lackingGroup() string {
	o := e.subject.Operator
	named := slices.DeleteFunc(diagnose.MissingKinds(e.run.Trace), func(kind schema.GroupResource) bool { return !e.words[kind.Group] })
	if len(e.failure.Texts) == 0 {
		named = diagnose.UnmappedKinds(o, e.sample, e.run.Trace)
	}
	for _, kind := range named {
		if _, served := o.KindCalled(kind.String()); !served {
			return strings.TrimPrefix(kind.String(), ".")
		}
	}
	return ""
}

func (e *evidence) askForCRD(q *render.Question, name string) {
	q.Type, q.Name, q.Entry = "crd", name, map[string]any{"object": operator.Blank}
	q.Text = fmt.Sprintf("%s without the CRD for %s, which neither the repository nor its dependencies have. Which file of the repository has it, or can you add one?", e.problem(), name)
}

func (e *evidence) askForArguments(q *render.Question) {
	o := e.subject.Operator
	q.Type, q.Entry = string(diagnose.Argument), map[string]any{"args": []any{operator.Blank}}
	q.Text = e.problem() + ". Which further arguments does it need?"
	q.Notes = append(q.Notes, fmt.Sprintf("%s ran with %s, and was installed by %s", o.Programs[0].Dir, mask.Foreign(cmp.Or(strings.Join(o.Pod.Args, " "), "no arguments")), cmp.Or(o.Source, "nothing")))
	if names := discover.Subcommands(o); len(names) > 1 {
		q.Notes = append(q.Notes, "its subcommands are "+strings.Join(names[:min(len(names), 12)], ", "))
	}
	q.Notes = append(q.Notes, "other answers are {env: NAME, value: TEXT}, {file: PATH, value: TEXT}, {installation: PATH}, {chartValues: {...}} and {main: FOLDER}")
}

func (e *evidence) askForProgram(q *render.Question) {
	o := e.subject.Operator
	e.askForArguments(q)
	q.Text = fmt.Sprintf("The program %s never reads the kind %s. Which further arguments does it need?", o.Programs[0].Dir, q.Kind)
	for _, line := range setup.LastLogLines(e.run.Trace, e.sample.Process()) {
		if len(e.failure.Texts) == 0 {
			q.Notes = append(q.Notes, "it logs: "+mask.Foreign(line))
		}
	}
	var others []string
	for _, p := range o.Programs[1:min(len(o.Programs), 6)] {
		others = append(others, p.Dir)
	}
	if len(others) > 0 {
		q.Notes = append(q.Notes, "the repository's other programs are "+strings.Join(others, ", "))
	}
}

func (e *evidence) askForSample(q *render.Question) {
	q.Type, q.Name, q.Entry = "sample", q.Kind, map[string]any{"sample": operator.Blank}
	q.Text = fmt.Sprintf("%s. What does a working %s look like?", e.problem(), q.Kind)
	q.Notes = append(q.Notes, "the sample is "+cmp.Or(e.sample.From, "generated from its CRD")+"; answer with the path of a manifest, or with the object itself",
		"if the sample needs other objects, add {object: PATH} for them")
	for _, o := range e.sample.Guessed() {
		q.Notes = append(q.Notes, "the sample comes with a guess: "+o.Guess.Text)
	}
	if i := slices.IndexFunc(e.subject.AnsweredSamples, func(a setup.AnsweredObject) bool { return a.GetKind() == q.Kind }); i >= 0 {
		q.Replaces = e.subject.AnsweredSamples[i].Pos.Line
	}
}
