package cause

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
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

// A lastingError is what the last reconciles of one key have all returned.
type lastingError struct {
	suite.ReconcileError
	count int
}

// explainRetries reports whether a controller keeps returning an error that a passing run does not end with. The line
// of that error becomes the cause, since the fault has merely led there.
func explainRetries(a *analysis.FailureAnalysis, r *races.Race) bool {
	if r.Class == races.TestRace || len(a.Failing.Errors) < minRetries {
		return false
	}
	passing := a.TestIn(a.Run(a.Plain(a.Schedule)))
	e, isFound := decisiveError(a.Failing, passing)
	if !isFound || !a.GetsFurther(passing) {
		return false
	}
	message := strings.Join(strings.Fields(e.Text), " ")
	queue, key, _ := strings.Cut(e.Worker, " ")
	side := races.RaceSide{Text: fmt.Sprintf("the controller %s retries %s, and its last %d reconciles all return `%s`", queue, key, e.count, endOf(message))}
	if line := lineOfError(a.Suite().Module, message, filesOf(a.Failing, e.Worker)); line.File != "" {
		side.Text += ", an error that is made"
		side.Stack = []wire.StackLine{line}
		r.Cause = line
		r.Culprits = []string{fmt.Sprintf("error at %s: %s", line, endOf(withoutNames(state.Blur(message), a.Failing)))}
	}
	assertion := races.FailedAssertion(r)
	r.Sides = slices.DeleteFunc(r.Sides, func(s races.RaceSide) bool { return s.Point == "" && slices.Equal(s.Stack, assertion.Stack) })
	r.Sides = append(r.Sides, side)
	return true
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
func decisiveError(failing, passing *suite.TestRun) (_ lastingError, ok bool) {
	usual := lastingErrors(passing)
	odd := slices.DeleteFunc(lastingErrors(failing), func(e lastingError) bool {
		isUsual := func(other lastingError) bool { return state.Blur(other.Text) == state.Blur(e.Text) }
		return e.count < minRetries || slices.ContainsFunc(usual, isUsual)
	})
	if len(odd) == 0 {
		return lastingError{}, false
	}
	for _, e := range odd {
		if slices.ContainsFunc(failing.Operations, func(o *suite.Operation) bool { return o.Worker == e.Worker && runquery.HasFault(o) }) {
			return e, true
		}
	}
	return odd[0], true
}

// lastingErrors has an entry for each key whose last reconcile has failed. Errors before the key's last injected one do not count.
func lastingErrors(t *suite.TestRun) (all []lastingError) {
	injected := runquery.Filter(t.Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) })
	for _, e := range t.Errors {
		i := slices.IndexFunc(all, func(known lastingError) bool { return known.Worker == e.Worker })
		switch {
		case slices.ContainsFunc(injected, func(o *suite.Operation) bool { return o.Worker == e.Worker && o.At >= e.At }):
		case i < 0:
			all = append(all, lastingError{e, 1})
		case state.Blur(all[i].Text) == state.Blur(e.Text):
			all[i] = lastingError{e, all[i].count + 1}
		default:
			all[i] = lastingError{e, 1}
		}
	}
	return slices.DeleteFunc(all, func(e lastingError) bool { // a later reconcile has returned no error
		return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return o.Worker == e.Worker && o.Raised > e.At })
	})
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
