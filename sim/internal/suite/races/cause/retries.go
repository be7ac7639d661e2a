package cause

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// minRetries is how often a reconcile must return one error before that counts as lasting.
	minRetries = 3
	// maxErrorText is how many characters of an error a finding shows.
	maxErrorText = 300
)

// findStuckRetry looks for a controller that keeps returning an error, and so never makes up for the fault. The line of that
// error becomes the cause. The write that the controller lacks identifies the mistake, because one error may hide several.
func findStuckRetry(a *analysis.FailureAnalysis, r *races.Race) *damage {
	if len(a.Failing.Errors) < minRetries {
		return nil
	}
	passing := a.TestIn(a.Reference())
	lacking := cmp.Or(runquery.OmittedWrite(a.Failing, passing), runquery.First(a.Failing.Operations, isFailedByFault))
	e, isFound := decisiveError(a.Failing, passing)
	if !isFound && lacking != nil && a.RepairingWrites == nil {
		e, isFound = errorOfWorker(a.Failing, lacking.Worker)
	}
	if !isFound || isDuringDelay(a.Failing, e.At) {
		return nil
	}
	message := strings.Join(strings.Fields(e.Text), " ")
	queue, key, _ := strings.Cut(e.Worker, " ")
	side := races.RaceSide{Text: fmt.Sprintf("the controller %s retries %s, and its last %d reconciles all return `%s`", queue, key, e.Count, endOf(message))}
	d := &damage{blamed: races.BlamedCode{Detail: "stuck retry"}}
	if lacking != nil {
		d.blamed.Lines = suite.LineAndCaller(lacking.Stack)
	}
	if line := lineOfError(a.Suite().Module, message, filesOf(a.Failing, e.Worker)); line.File != "" {
		side.Text += ", an error that is made"
		side.Stack = []wire.StackLine{line}
		d.blamed.Lines = slices.Concat(side.Stack, d.blamed.Lines)
		d.cause = line
		d.culprit = fmt.Sprintf("error at %s: %s", line, endOf(withoutNames(state.Blur(message), a.Failing)))
	}
	if len(d.blamed.Lines) == 0 {
		d.blamed.Lines = []wire.StackLine{r.Cause}
	}
	assertion := races.FailedAssertion(r)
	isAssertion := func(s races.RaceSide) bool { return s.Point == "" && slices.Equal(s.Stack, assertion.Stack) }
	d.sides = append(slices.DeleteFunc(slices.Clone(r.Sides), isAssertion), side)
	return d
}

// isDuringDelay reports whether a fault still holds an operation at some time. A conflict that repeats while a cache is stale ends
// with that delay, so it is no stuck retry.
func isDuringDelay(t *suite.TestRun, at time.Duration) bool {
	return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return o.Raised <= at && at < o.Raised+o.Fault.Delay })
}

func isFailedByFault(o *suite.Operation) bool { return suite.IsError(o.Fault) }

// errorOfWorker returns the lasting error of one key, even if a passing run ends with it too.
func errorOfWorker(t *suite.TestRun, worker string) (_ runquery.LastingError, ok bool) {
	for _, e := range runquery.LastingErrors(t) {
		if e.Worker == worker && e.Count >= minRetries {
			return e, true
		}
	}
	return runquery.LastingError{}, false
}

// withoutNames removes the names of a test's objects from a message, so that tests with other names have the same error.
func withoutNames(message string, t *suite.TestRun) string {
	isName := map[string]bool{}
	for _, o := range t.Operations {
		isName[o.Object.Namespace] = true
		isName[o.Object.Name] = true
	}
	words := strings.FieldsFunc(message, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '.' })
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return isName[word] }), " ")
}

// endOf shortens a chain of errors at its start, because the innermost error comes last.
func endOf(message string) string {
	letters := []rune(message)
	if len(letters) <= maxErrorText {
		return message
	}
	return "…" + string(letters[len(letters)-maxErrorText:])
}

// decisiveError returns a lasting error that only the failing run has. It prefers the key whose request has had a fault.
func decisiveError(failing, passing *suite.TestRun) (_ runquery.LastingError, ok bool) {
	usual := runquery.LastingErrors(passing)
	odd := slices.DeleteFunc(runquery.LastingErrors(failing), func(e runquery.LastingError) bool { return e.Count < minRetries || e.IsAmong(usual) })
	if len(odd) == 0 {
		return runquery.LastingError{}, false
	}
	for _, e := range odd {
		if slices.ContainsFunc(failing.Operations, func(o *suite.Operation) bool { return o.Worker == e.Worker && runquery.HasFault(o) }) {
			return e, true
		}
	}
	return odd[0], true
}

// filesOf returns the files from which the reconciles of a key have made requests and reads.
func filesOf(t *suite.TestRun, worker string) (files []string) {
	for _, o := range t.Operations {
		for _, line := range o.Stack {
			if o.Worker == worker && !slices.Contains(files, line.File) {
				files = append(files, line.File)
			}
		}
	}
	return files
}

// lineOfError returns the line that has the text of an error, or the zero value. Of a chain of errors it takes the innermost
// in the packages of the reconciler's files: a client or a fake below them only reports a fact, which the reconciler misjudges.
func lineOfError(m suite.Module, message string, files []string) wire.StackLine {
	var folders []string
	for _, file := range files {
		folders = append(folders, filepath.Dir(m.Absolute(file)))
	}
	index, err := logmatch.NewIndex(append([]string{m.Dir}, folders...)...) // the index of a module leaves out folders such as testdata
	if err != nil {
		return wire.StackLine{} // the message is useful without its line
	}
	sites := slices.DeleteFunc(index.Match(bugreport.LogLine{Text: message}).Sites, func(s logmatch.Site) bool {
		return !s.Error || s.Function == "" || !slices.Contains(folders, filepath.Dir(s.File))
	})
	for _, site := range slices.Backward(sites) {
		twins := slices.DeleteFunc(slices.Clone(sites), func(s logmatch.Site) bool { return s.Text != site.Text })
		if len(twins) > 1 {
			twins = slices.DeleteFunc(twins, func(s logmatch.Site) bool { return !slices.Contains(files, m.Relative(s.File)) })
		}
		if len(twins) == 1 {
			return wire.StackLine{File: m.Relative(twins[0].File), Line: twins[0].Line, Function: twins[0].Function}
		}
	}
	return wire.StackLine{}
}
