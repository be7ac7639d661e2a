package coverage_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// Go 1.27 leaves out the braces, and divides a block at a blank line. Each part has the coverage of its block.
func TestProfileHasTheBlocksOfTheTool(t *testing.T) {
	report := coverage.Measurement{Files: []coverage.CoveredFile{{ImportPath: "p/a.go", Blocks: []coverage.CoveredBlock{
		{StartLine: 3, StartColumn: 10, EndLine: 6, EndColumn: 7, Statements: 2, Covered: true},
		{StartLine: 6, StartColumn: 7, EndLine: 8, EndColumn: 3, Statements: 1},
	}}}}
	prints := func(text string) coverage.CoverTool {
		return func([]byte) ([]byte, error) { return []byte(text), nil }
	}
	const tables = "} {\n\tPos: [3 * 3]uint32{\n\t\t4, 5, 0x10002, // [0]\n\t\t6, 6, 0x70002, // [1]\n\t\t7, 8, 0x10003, // [2]\n\t},\n" +
		"\tNumStmt: [3]uint16{\n\t\t1, // 0\n\t\t1, // 1\n\t\t1, // 2\n\t},\n}\n"
	for want, tool := range map[string]coverage.CoverTool{
		"mode: set\np/a.go:4.2,5.1 1 1\np/a.go:6.2,6.7 1 1\np/a.go:7.3,8.1 1 0\n": prints(tables),
		"mode: set\np/a.go:3.10,6.7 2 1\np/a.go:6.7,8.3 1 0\n":                    nil,
	} {
		if got, err := report.ProfileWith(tool); err != nil || string(got) != want {
			t.Errorf("got the error %v and\n%swant\n%s", err, got, want)
		}
	}
	if _, err := report.ProfileWith(prints("package p\n")); err == nil {
		t.Error("an output without tables gives no error")
	}
}
