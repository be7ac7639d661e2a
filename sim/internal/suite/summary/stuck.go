package summary

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// These limits keep the report of a stuck run within one screen.
const (
	maxReasonLength = 400
	maxStackLines   = 17 // the header and eight frames
)

// PrintEarlyEnd says why a run has no verdict. Of a stuck run it prints the top of one stack, and saves all stacks in a file.
func PrintEarlyEnd(w io.Writer, s *session.TestSession, r *suite.SuiteResult) {
	fmt.Fprintf(w, "\nvmreplay: %s\n", describeEnding(r, s.WorkDir))
	if r.Detail != "" {
		fmt.Fprintln(w, briefReason(r))
	}
	stacks := strings.TrimSpace(r.Stacks)
	if stacks == "" {
		return
	}
	path, err := saveStacks(s.UserTempDir, r.Detail+"\n\n"+stacks+"\n")
	if err != nil {
		fmt.Fprintf(w, "\n%s\n\nvmreplay: the stacks are above, because they cannot be saved: %v\n", stacks, err)
		return
	}
	first, _, _ := strings.Cut(stacks, "\n\n")
	lines := strings.Split(first, "\n")
	top := strings.Join(lines[:min(len(lines), maxStackLines)], "\n")
	fmt.Fprintf(w, "\n%s\n\nvmreplay: all stacks are in %s\n", top, path)
}

// briefReason returns the start of a run's Detail, which may name hundreds of goroutines.
func briefReason(r *suite.SuiteResult) string {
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
