package summary

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/ending"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// describeHangs says who waits for whom at the timeout of a plain run. ending.Describe already has the lines of the tests.
func describeHangs(hung []wire.HungTest, workDir string) (notes []string) {
	for _, h := range hung {
		if len(h.Deadlock.Waits) == 1 && h.Deadlock.Shape == wire.NoLock {
			continue
		}
		located := h.Deadlock.WithFiles(func(file string) string { return suite.RelativeTo(workDir, file) })
		notes = append(notes, fmt.Sprintf("in %s, %s", ending.DescribeTest(h.Test, workDir), strings.Join(located.Clauses(), "; ")))
	}
	return notes
}
