package explain

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A FailureCause holds the values by which failures are grouped. The first of Request, Error and Line that is set decides.
type FailureCause struct {
	Request RefusedRequest
	// OnlyPrecedes reports that nothing ties the request to the failure, except that a controller's error follows it.
	// Error must then agree too, or a harmless probe would merge all failures.
	OnlyPrecedes bool
	// Error is what the controller Queue has returned.
	Queue, Error string
	Line         FailedLine
	// Names holds the namespaces, names and UIDs of the test's objects that occur in the refusal or in an error.
	Names []string
}

// A RefusedRequest is a Refusal without its object and its time.
type RefusedRequest struct {
	Verb, Kind, Subresource, Path string
	Status                        int
	Reason                        string
	// Sender is set only for a conflict, whose Reason is the same for every mistake.
	Sender wire.StackLine
}

// A FailedLine is a line at which tests fail, such as one of a BeforeEach or of a helper.
type FailedLine struct {
	// Place is the innermost line of the user's module. The output of go test names the caller of a helper instead.
	Place wire.StackLine
	// The other fields keep the failures of a general helper apart. Verb, Kind and Status are those of FailureReport.Last,
	// and Queue is that of the first key. IsUnheeded reports a write that has not caused a reconcile.
	Verb, Kind string
	Status     int
	Queue      string
	IsUnheeded bool
}

// CauseOf returns the cause of a failure. report is nil for a test that has not used a cluster.
func CauseOf(failure *wire.FailedAssertion, report *FailureReport) FailureCause {
	c := FailureCause{Line: FailedLine{Place: failure.Place}}
	if len(failure.Stack) > 0 {
		c.Line.Place = failure.Stack[0]
	}
	if report == nil {
		return c
	}
	c.Names = report.Names
	c.Line.setEvidence(report)
	if refusal := report.Refusal; refusal != nil {
		c.Request = requestOf(refusal.APIAccess)
		c.OnlyPrecedes = refusal.OnlyPrecedes
	}
	if k := report.failingKey(); k != nil {
		c.Queue = k.Queue
		c.Error = k.Error
	}
	return c
}

func requestOf(a APIAccess) RefusedRequest {
	r := RefusedRequest{Verb: a.Verb, Kind: a.Object.Kind, Subresource: a.Subresource, Path: a.Path, Status: a.Status, Reason: a.Reason}
	if a.Status == http.StatusConflict && len(a.Stack) > 0 {
		r.Sender = a.Stack[0]
	}
	return r
}

func (l *FailedLine) setEvidence(report *FailureReport) {
	if last := report.Last; last != nil {
		l.Verb = last.Verb
		l.Kind = last.Object.Kind
		l.Status = last.Status
	}
	l.IsUnheeded = report.Unheeded != nil
	if len(report.Keys) > 0 {
		l.Queue = report.Keys[0].Queue
		l.IsUnheeded = len(report.Keys[0].Unheeded) > 0
	}
}

// Equals reports whether two failures have one cause.
func (c FailureCause) Equals(other FailureCause) bool {
	switch {
	case c.Request.Status != 0 || other.Request.Status != 0:
		isTied := !c.OnlyPrecedes && !other.OnlyPrecedes
		errorsAgree := isTied || c.HasErrorOf(other)
		return errorsAgree && c.hasRequestOf(other)
	case c.Error != "" || other.Error != "":
		return c.HasErrorOf(other)
	}
	return c.Line == other.Line && c.Line.Place.File != ""
}

// HasErrorOf reports whether one controller returns the same error in two failures, or whether neither failure has an error.
func (c FailureCause) HasErrorOf(other FailureCause) bool {
	return c.Queue == other.Queue && agreeApartFromNames(c.Error, other.Error, c.Names, other.Names)
}

func (c FailureCause) hasRequestOf(other FailureCause) bool {
	one := c.Request
	another := other.Request
	return one.withoutTexts() == another.withoutTexts() &&
		agreeApartFromNames(one.Path, another.Path, c.Names, other.Names) &&
		agreeApartFromNames(one.Reason, another.Reason, c.Names, other.Names)
}

func (r RefusedRequest) withoutTexts() RefusedRequest {
	r.Path = ""
	r.Reason = ""
	return r
}

// agreeApartFromNames masks the names of both tests in both texts, because one test may name an object with a word of the
// message, such as "machine".
func agreeApartFromNames(one, another string, names, otherNames []string) bool {
	if one == another {
		return true
	}
	all := slices.Concat(names, otherNames)
	return withoutNames(one, all) == withoutNames(another, all)
}
