package setup

import (
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func advisedStubs(t *testing.T, out *strings.Builder) *Stubs {
	subject := loggedSubject(t, out)
	s := &Stubs{Log: subject.Log, Subject: subject}
	host := func(name, path string) run.Advice {
		return run.Advice{Kind: run.UnansweredHost, Subject: name, Routes: []run.Route{{Keyword: "get", Target: path}}}
	}
	skipped := run.Advice{Kind: run.SkippedWebhooks, Names: []string{"hook"}}
	s.Advise([]run.Advice{skipped, host("db", "/one"), host("*.queue", "/two"), {Kind: run.UnansweredExec, Subject: "ls *"}})
	s.Advise([]run.Advice{skipped, host("db", "/one"), host("db", "/three")})
	return s
}

// Each gap is reported once, and all stubs form one complete vmreplay.yaml.
func TestStubsAreOneBlock(t *testing.T) {
	var out strings.Builder
	s := advisedStubs(t, &out)
	if err := s.Report(); err != nil {
		t.Fatal(err)
	}
	const block = `
  apiVersion: vmreplay/v1alpha1
  kind: Project
  exec:
    - command: ls *
      stdout: ""
  systems:
    - host: db
      routes:
        - {get: /one, answer: {}}
        - {get: /three, answer: {}}
    - host: '*.queue'
      routes:
        - {get: /two, answer: {}}
`
	if got := out.String(); strings.Count(got, "missing    ") != 4 || !strings.HasSuffix(got, block) {
		t.Errorf("got\n%s", got)
	}
	if _, err := os.Stat(s.file()); err == nil {
		t.Error("the project file was written without --write")
	}
}

func TestWriteKeepsTheProjectFile(t *testing.T) {
	const start = "# ours\napiVersion: vmreplay/v1alpha1\nkind: Project\n"
	for _, before := range []string{"", start, start + "systems:\n", start + "systems: [{host: cloud, routes: [{get: /, answer: {}}]}]\n"} {
		s := advisedStubs(t, new(strings.Builder))
		if s.Write = true; before != "" {
			if err := os.WriteFile(s.file(), []byte(before), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Report(); err != nil {
			t.Fatal(err)
		}
		after, _ := os.ReadFile(s.file())
		if _, err := project.Load(s.file(), packs.Simulator().Catalog()); err != nil {
			t.Errorf("%v\n%s", err, after)
		}
		if text := string(after); strings.Count(text, "host: ") != 2+strings.Count(before, "host: ") || strings.Count(text, "# ours") != strings.Count(before, "# ours") {
			t.Errorf("want two more hosts and the same comments in\n%s\ngot\n%s", before, after)
		}
	}
}

// loggedSubject returns a subject without an operator, whose notices go to out.
func loggedSubject(t *testing.T, out *strings.Builder) *OperatorUnderTest {
	log := &render.Log{OnNotice: func(n render.Notice) { out.WriteString(n.String()) }}
	return &OperatorUnderTest{Log: log, Operator: &discover.Operator{Dir: t.TempDir()}, Project: &project.File{}}
}
