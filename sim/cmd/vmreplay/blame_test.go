package main

import (
	"encoding/json"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

// Two programs have a file main.go, and a mistake of either fails the same check. Each finding marks the program whose
// request has failed, with paths into that program's checkout.
func TestFindingBlamesOneOfSeveralPrograms(t *testing.T) {
	shareBuildCache(t)
	t.Chdir("testdata/blame")
	search := []string{"explore", "house.yaml", "--budget", "60", "--jobs", "1", "--format", "json"}
	code, out, problem := call(t, search...)
	var reports []finding.Report
	if err := json.Unmarshal([]byte(out), &reports); err != nil || code != exitFailed {
		t.Fatalf("want findings, got exit code %d and %v\n%s%s", code, err, out, problem)
	}
	if _, again, _ := call(t, search...); again != out {
		t.Errorf("a second search gives another report:\n%s\n%s", out, again)
	}
	var blamed []string
	for _, f := range reports[0].Findings {
		program := f.Schedule[0].Process()
		blamed = append(blamed, program)
		file := program + "/main.go"
		if f.Cause.Process != program || path.Join(reports[0].Module, f.Marked.File) != file || f.Account.Source.File != file {
			t.Errorf("%v: want a cause in %s, got %s, marked in %s and quoted from %s", f.Narrative, file, f.Cause.Process, f.Marked.File, f.Account.Source.File)
		}
		if note := "the cause is in " + program + ", which is built from " + program; !slices.Contains(f.Notes, note) {
			t.Errorf("%v: want the note %q, got %q", f.Narrative, note, f.Notes)
		}
		if line := sourceLine(t, file, f.Marked.Line); !strings.Contains(line, "the "+program+"'s mistake") {
			t.Errorf("%v: want the mistake of %s to be marked, got %q", f.Narrative, program, line)
		}
		for _, action := range f.Code {
			for _, frame := range callstack.ParseAll(action.At) {
				if frame.File != file {
					t.Errorf("%v: %s: want a position in %s, got %s", f.Narrative, action.What, file, frame)
				}
			}
		}
	}
	if !slices.Contains(blamed, "planner") || !slices.Contains(blamed, "builder") {
		t.Errorf("want a finding for each program, got those of %v", blamed)
	}
}

func sourceLine(t *testing.T, file string, number int) string {
	t.Helper()
	text, err := os.ReadFile(file)
	lines := strings.Split(string(text), "\n")
	if err != nil || number < 1 || number > len(lines) {
		t.Fatalf("%s has no line %d: %v", file, number, err)
	}
	return lines[number-1]
}
