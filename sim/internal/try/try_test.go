package try

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/project"
)

// quietSession returns a session whose notices go to out.
func quietSession(t *testing.T, out *strings.Builder) *session {
	return &session{
		Options:  &Options{OnNotice: func(n Notice) { out.WriteString(n.String()) }},
		operator: &discover.Operator{Dir: t.TempDir()}, project: &project.File{}, noticed: map[any]bool{},
	}
}

func TestNoOpUpdatesAreReportedOnce(t *testing.T) {
	var run engine.Trace
	for range 9 {
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: discover.ProgramName, Verb: "update", Kind: "Service", Object: "a/b"}, Outcome: "200"})
	}
	s, sc := quietSession(t, new(strings.Builder)), &workload.Scenario{Name: "gear-created", Sample: &discover.Sample{}}
	if first, second := s.remarks(sc, &run), s.remarks(sc, &run); len(first) != 1 || !strings.Contains(first[0], "no-op updates of the same Service") || second != nil {
		t.Errorf("got %q and %q", first, second)
	}
}

func TestMergePod(t *testing.T) {
	base := lockstep.Pod{Args: []string{"-a"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "1", "REMOVED": "1"}}
	edited := lockstep.Pod{Args: []string{"-a", "-mine"}, Namespace: "old", Env: map[string]string{"SAME": "1", "EDITED": "mine", "ADDED": "mine"}}
	current := lockstep.Pod{Args: []string{"-b"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "2", "REMOVED": "2"}}
	want := lockstep.Pod{Args: []string{"-b", "-mine"}, Namespace: "new", Env: map[string]string{"SAME": "2", "EDITED": "mine", "ADDED": "mine"}}
	if got := mergePod(&base, edited, current); !samePod(&want, got) {
		t.Errorf("got %+v", got)
	}
	if got := mergePod(nil, edited, current); !samePod(&edited, got) {
		t.Errorf("without a base: got %+v", got)
	}
}

func TestOriginOf(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.yaml")
	for name, test := range map[string]struct {
		change func(string) string
		want   origin
	}{
		"unchanged":          {func(s string) string { return s }, generated},
		"CRLF and BOM":       {func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") }, generated},
		"edited":             {func(s string) string { return s + "b: 2\n" }, edited},
		"a license above":    {func(s string) string { return "# Copyright\n" + s }, edited},
		"without the header": {func(string) string { return "a: 1\n" }, handWritten},
	} {
		t.Run(name, func(t *testing.T) {
			text := test.change(header(path, []byte("a: 1\n")) + "\na: 1\n")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := originOf(path); got != test.want || err != nil {
				t.Errorf("got %v, %v; want %v", got, err, test.want)
			}
			written, err := writeGenerated(path, []byte("a: 3\n"))
			if after, _ := os.ReadFile(path); err != nil || written != (test.want == generated) || written == (string(after) == text) {
				t.Errorf("written is %v, error %v, and the file has\n%s", written, err, after)
			}
		})
	}
}
