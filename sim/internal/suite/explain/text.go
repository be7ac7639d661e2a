package explain

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

const (
	// stuckReconciles is how many reconciles in a row must change nothing for a key to count as stuck. A controller's own
	// writes cause a few such reconciles.
	stuckReconciles = 5
	// briefMessage is how many columns of a message the brief evidence has, and headlineError how many of an error a headline has.
	briefMessage  = 200
	headlineError = 52
)

// Headline names the refused request or the controller's error from which the failure follows. It returns "" if there is
// neither, and for nil.
func (r *FailureReport) Headline() string {
	if r == nil {
		return ""
	}
	k := r.failingKey()
	switch {
	case r.Refusal != nil && k != nil:
		return fmt.Sprintf("%s; then controller %q fails", r.Refusal.headline(), k.Queue)
	case r.Refusal != nil && r.Refusal.MayBeUnrelated:
		return r.Refusal.headline() + ", which may or may not be the cause"
	case r.Refusal != nil:
		return r.Refusal.headline()
	case k == nil:
		return ""
	case k.Repeats > 1:
		return fmt.Sprintf("controller %q keeps failing: %s", k.Queue, ErrorEnd(k.Error))
	}
	return fmt.Sprintf("controller %q fails: %s", k.Queue, ErrorEnd(k.Error))
}

// ErrorEnd returns as much of an error as a headline has room for. A wrapped error ends with its cause.
func ErrorEnd(text string) string { return render.LastWords(text, headlineError) }

func (r *Refusal) headline() string {
	if r.Path == "" {
		return fmt.Sprintf("the API server refuses the %s's %s of %s (%d)", r.Actor, r.Verb, path.Join(r.Object.Kind, r.Subresource), r.Status)
	}
	if r.Status == http.StatusNotFound {
		return fmt.Sprintf("the API server does not serve %s (%d)", r.action(), r.Status)
	}
	return fmt.Sprintf("the API server refuses %s (%d)", r.action(), r.Status)
}

// Lines returns the whole report as text, with details indented below their line. It returns nil for nil.
func (r *FailureReport) Lines() []string {
	if r == nil {
		return nil
	}
	p := printer{FailureReport: r}
	if headline := r.Headline(); headline != "" {
		p.add(headline)
	}
	p.add("the test " + r.Ending())
	if r.Place.File == "" { // the recording learns of such a failure only when the test has ended
		p.add("the steps below may be those of its clean-up")
	}
	p.evidence()
	return p.lines
}

// Ending says where and when the test fails, as the rest of a sentence that begins with the test.
func (r *FailureReport) Ending() string {
	span := fmt.Sprintf("runs from %s to %s", check.FormatTime(r.Start), check.FormatTime(r.At))
	if r.Place.File == "" {
		return span + " and ends without a failed assertion, as with a SpecTimeout"
	}
	return fmt.Sprintf("%s and fails at %s", span, r.Place)
}

// BriefEvidence returns what Lines has after the ending, without call chains, earlier accesses and the middle of long
// messages. If a controller returns an error, it leaves out the other keys and the writers of the test's object too.
func (r *FailureReport) BriefEvidence() []string {
	p := printer{FailureReport: r, isBrief: true}
	p.evidence()
	return p.lines
}

// BriefMessage returns the message of the assertion on one line, without the middle of a long one.
func (r *FailureReport) BriefMessage() string { return render.WithoutMiddle(r.Message, briefMessage) }

// A printer collects the lines of a report.
type printer struct {
	*FailureReport
	isBrief bool
	lines   []string
}

func (p *printer) add(line string) { p.lines = append(p.lines, line) }

func (p *printer) evidence() {
	if refusal := p.Refusal; refusal != nil {
		p.refusal(refusal.APIAccess)
	}
	if k := p.failingKey(); k != nil && p.isBrief {
		failing := *k
		if p.Refusal != nil { // the refusal says more than the reconcile's last access
			failing.Accesses = nil
		}
		p.key(failing)
		p.lastAccess()
		return
	}
	p.lastAccess()
	p.subject()
	p.directCall()
	for _, k := range p.Keys {
		p.key(k)
	}
	if p.Unheeded != nil {
		p.add("no key was enqueued after " + p.unheeded(*p.Unheeded, "every controller"))
	}
	for _, a := range p.Refused {
		p.refusal(a)
	}
}

func (p *printer) refusal(a APIAccess) {
	sender := "the " + a.Actor
	if a.Queue != "" {
		sender = fmt.Sprintf("controller %q", a.Queue)
	}
	p.access(fmt.Sprintf("refused to %s %s: ", sender, p.when(a)), a)
}

// isRefusal reports whether an access is that of FailureReport.Refusal, which has a line of its own.
func (p *printer) isRefusal(a APIAccess) bool {
	r := p.Refusal
	return r != nil && r.At == a.At && r.Verb == a.Verb && r.Object == a.Object && r.Status == a.Status
}

func (p *printer) lastAccess() {
	if p.Last == nil || p.isRefusal(*p.Last) {
		return
	}
	label := "the test's last read: "
	if engine.IsWrite(p.Last.Verb) {
		label = "the test's last request: "
	}
	p.access(label, *p.Last)
	if p.IsAbsent {
		p.add("  nothing has created such an object")
	}
}

func (p *printer) subject() {
	for i, w := range p.Writes {
		label := "last written"
		if i+1 < len(p.Writes) && p.Writes[i+1].Actor == w.Actor {
			label = "written"
		}
		p.access(fmt.Sprintf("  %s by the %s %s: ", label, w.Actor, p.when(w)), w)
	}
	hasRun := len(p.Keys) > 0 || len(p.DirectCall) > 0
	if p.IsUnused && hasRun {
		p.add("  the recording has no read or write of that object by the code under test")
	}
	if len(p.Finalizers) > 0 {
		p.add("  its deletion waits for the finalizers " + strings.Join(p.Finalizers, ", "))
	}
}

func (p *printer) directCall() {
	if len(p.DirectCall) == 0 {
		return
	}
	stack := p.DirectCall[0].Stack
	p.add(fmt.Sprintf("the test calls the code under test at %s, so no queue retries it", stack[len(stack)-1]))
	p.accesses("that call", p.DirectCall)
}

// accesses adds the last accesses of a reconcile or of a call.
func (p *printer) accesses(owner string, all []APIAccess) {
	if p.isBrief {
		all = filter(lastOf(all, 1), func(a APIAccess) bool { return !p.isRefusal(a) })
	}
	label := "  the last API calls of " + owner + ": "
	if len(all) == 1 {
		label = "  the last API call of " + owner + ": "
	}
	for _, a := range all {
		if p.isRefusal(a) {
			p.add(label + "the refused request above")
		} else {
			p.access(label, a)
		}
		label = "  then: "
	}
}

func (p *printer) key(k KeyOutcome) {
	controller := fmt.Sprintf("controller %q", k.Queue)
	fate := cmp.Or(k.Fate, k.Key+" was never enqueued during the test")
	if k.State == check.KeyWaits && k.Unchanging >= stuckReconciles { // more time is unlikely to help
		fate += fmt.Sprintf("; its last %d reconciles have changed no object", k.Unchanging)
	} else if k.State == check.KeyWaits {
		fate += "; the test fails before that"
	}
	p.add(controller + ": " + fate)
	if k.State == check.KeyInWork {
		p.accesses("that reconcile", k.Accesses)
	} else {
		p.accesses("its last reconcile", k.Accesses)
	}
	if k.Error != "" {
		p.add(fmt.Sprintf("  the error of %s: %s", render.Plural(k.Repeats, "reconcile"), p.errorText(k)))
	}
	for _, u := range k.Unheeded {
		p.add("  not enqueued after " + p.unheeded(u, controller))
	}
}

// errorText abbreviates the message of the refusal in an error that wraps it, because the line of the request has that message.
func (p *printer) errorText(k KeyOutcome) string {
	text := k.Error
	if r := p.Refusal; r != nil && r.hasMessage() {
		text = strings.ReplaceAll(text, r.Reason, fmt.Sprintf("[the %d above]", r.Status))
	}
	return p.message(text)
}

// message puts a text on one line. The end of an error has its cause, so the brief form leaves out the middle.
func (p *printer) message(text string) string {
	if p.isBrief {
		return render.WithoutMiddle(text, briefMessage)
	}
	return strings.Join(strings.Fields(text), " ")
}
