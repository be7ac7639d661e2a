// Package ending says how and where a run has ended early. The host prints that at once, and the summary repeats it.
package ending

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// These limits keep the report of a stuck run within one screen.
const (
	maxReasonLength = 400
	maxStackLines   = 17 // the header and eight frames
)

// Print says why a run has no verdict. Of a stuck run it prints the top of one stack, and saves all stacks in a file
// in tempDir.
func Print(w io.Writer, r *suite.SuiteResult, workDir, tempDir string) {
	w = &mask.Stream{To: w}
	fmt.Fprintf(w, "\nvmreplay: %s\n", Describe(r, workDir))
	if r.Detail != "" {
		fmt.Fprintln(w, BriefReason(r))
	}
	stacks := strings.TrimSpace(r.Stacks)
	if stacks == "" {
		return
	}
	path, err := saveStacks(tempDir, r.Detail+"\n\n"+stacks+"\n")
	if err != nil {
		fmt.Fprintf(w, "\n%s\n\nvmreplay: the stacks are above, because they cannot be saved: %v\n", stacks, err)
		return
	}
	first, _, _ := strings.Cut(stacks, "\n\n")
	lines := strings.Split(first, "\n")
	top := strings.Join(lines[:min(len(lines), maxStackLines)], "\n")
	fmt.Fprintf(w, "\n%s\n\nvmreplay: all stacks are in %s\n", top, path)
}

// BriefReason returns the start of a run's Detail, which may name hundreds of goroutines.
func BriefReason(r *suite.SuiteResult) string {
	if len(r.Detail) <= maxReasonLength {
		return r.Detail
	}
	return fmt.Sprintf("%.*s ...", maxReasonLength, r.Detail)
}

func saveStacks(dir, text string) (path string, _ error) {
	file, err := os.CreateTemp(dir, "vmreplay-stacks-*.txt")
	if err != nil {
		return "", err
	}
	_, err = file.WriteString(text)
	return file.Name(), cmp.Or(err, file.Close())
}

// Describe says how and where a run has ended early.
func Describe(r *suite.SuiteResult, workDir string) string {
	text := map[suite.Ending]string{
		suite.Exited: "os.Exit was called", suite.Crashed: "the test binary crashed", suite.TimedOut: "-timeout passed in virtual time",
		suite.Hung: "no verdict: the run got stuck", suite.Abandoned: "no verdict: the run was abandoned", suite.Interrupted: "no verdict: the run was interrupted",
	}[r.Ending]
	var tests, places []string
	for _, t := range r.Unfinished {
		tests = append(tests, DescribeTest(t, workDir))
	}
	for _, place := range r.Places {
		places = append(places, suite.RelativeTo(workDir, place))
	}
	if tests == nil {
		text += " outside any test"
	} else {
		text += " during " + strings.Join(tests, " and ")
	}
	if places != nil {
		text += ", at " + strings.Join(places, " and ")
	}
	return text
}

// DescribeTest names a test, with the place of a spec or of a node of the set-up.
func DescribeTest(t wire.Test, workDir string) string {
	switch t.Kind {
	case wire.GoTest:
		return t.Name
	case wire.Spec:
		return fmt.Sprintf("the spec %q (%s)", t.Name, suite.RelativeTo(workDir, t.Place))
	}
	return fmt.Sprintf("%s (%s)", t.Name, suite.RelativeTo(workDir, t.Place))
}
