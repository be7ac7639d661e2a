package logmatch

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// A Pattern is a log line of a bug report, prepared for the comparison with the log lines of runs. Its
// methods are safe for concurrent use.
type Pattern struct {
	Line bugreport.LogLine
	// Sites are the places in the source that produce the parts of the line, the outermost part first. A
	// part has several sites if its text occurs more than once in the source.
	Sites []Site

	required        []requirement
	apiError        apiError
	reconcilerError bool
	library         bool
}

// A requirement is a part of a line, with the templates that could have produced it.
type requirement []alternative

type alternative struct {
	template *template
	rivals   []*template // longer templates that the template is a part of
	excluded []exclusion
}

// An exclusion lists the constants, such as other phases, that are not the reported value of a hole.
type exclusion struct {
	hole   int
	values map[string]bool
}

// Library reports whether the line is routine output of controller-runtime, client-go or klog, such as "Starting
// workers". A "Reconciler error" is not: the operator returned that error.
func (p *Pattern) Library() bool { return p.library }

// APIError returns the class of the first API error in the line, or "".
func (p *Pattern) APIError() APIError {
	if len(p.apiError.classes) == 0 {
		return ""
	}
	return p.apiError.classes[0]
}

// Matches reports whether a log line of a run, as printed or as recorded in the trace, is the reported line up to
// names and values. Two constants that the source declares as alternatives, such as phases, are not the same value.
func (p *Pattern) Matches(runLine string) bool {
	for _, r := range p.required {
		if !slices.ContainsFunc(r, func(a alternative) bool { return a.template.mayMatch(runLine) }) {
			return false
		}
	}
	if p.Line.Panic != nil {
		return p.matchesPanic(runLine)
	}
	if len(p.required) == 0 {
		return false
	}
	l, _ := bugreport.ParseLine(runLine)
	words := runWords(l.Body)
	if l.Error != "" && l.Caller != "" { // the error may be in a field that only the parser knows as one, such as "reason"
		words = runWords(l.Body + ": " + l.Error)
	}
	// An error that the operator logs at level info is a different line from the same error returned.
	if returned := isReconcilerError(words); p.reconcilerError && !returned || returned && p.Line.Level == bugreport.LevelInfo && !p.reconcilerError {
		return false
	}
	return apiErrorOf(words).includes(p.apiError) && p.satisfiedBy(words)
}

func runWords(text string) []word {
	words := slices.DeleteFunc(split(text), func(w word) bool { return w.gap })
	return words[:min(len(words), maxWords)]
}

func (p *Pattern) satisfiedBy(words []word) bool {
	for _, r := range p.required {
		if !slices.ContainsFunc(r, func(a alternative) bool { return a.matches(words) }) {
			return false
		}
	}
	return true
}

func (alt alternative) matches(words []word) bool {
	a := alt.template.align(words)
	if a == nil || len(alt.template.sites) > 0 && a.hidesMessage(words) {
		return false
	}
	for _, e := range alt.excluded {
		if e.values[a.value(words, e.hole)] {
			return false
		}
	}
	for _, rival := range alt.rivals {
		if r := rival.align(words); r != nil && slices.Contains(r.covered, a.covered[0]) {
			return false
		}
	}
	return true
}

// matchesPanic compares the values of two panics and, if the run's line has a stack, their functions.
func (p *Pattern) matchesPanic(runLine string) bool {
	if !strings.Contains(runLine, "panic") && !strings.Contains(runLine, "fatal error") {
		return false
	}
	l, _ := bugreport.ParseLine(runLine)
	if l.Panic == nil {
		return false
	}
	if len(p.Sites) > 0 && len(l.Panic.Functions) > 0 {
		inSite := func(frame string) bool {
			return strings.HasSuffix(closure.ReplaceAllString(strings.ReplaceAll(frame, "[...]", ""), ""), "."+p.Sites[0].Function)
		}
		if !slices.ContainsFunc(l.Panic.Functions, inSite) {
			return false
		}
	}
	// The trace does not quote a value, so its field holds only the first word.
	_, unquoted, _ := strings.Cut(l.Body, " panic=")
	return p.satisfiedBy(runWords(l.Panic.Value)) || unquoted != "" && p.satisfiedBy(runWords(unquoted))
}
