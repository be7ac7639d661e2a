package try

import (
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

func advisedSession(t *testing.T, out *strings.Builder) *session {
	s := quietSession(t, out)
	host := func(name, path string) sim.Advice {
		return sim.Advice{Kind: sim.UnansweredHost, Subject: name, Routes: []sim.Route{{Keyword: "get", Target: path}}}
	}
	skipped := sim.Advice{Kind: sim.SkippedWebhooks, Names: []string{"hook"}}
	s.advise([]sim.Advice{skipped, host("db", "/one"), host("*.queue", "/two"), {Kind: sim.UnansweredExec, Subject: "ls *"}})
	s.advise([]sim.Advice{skipped, host("db", "/one"), host("db", "/three")})
	return s
}

// Each gap is reported once, and all stubs form one complete vmreplay.yaml.
func TestStubsAreOneBlock(t *testing.T) {
	var out strings.Builder
	s := advisedSession(t, &out)
	if err := s.reportStubs(); err != nil {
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
	if _, err := os.Stat(s.stubsFile()); err == nil {
		t.Error("the project file was written without --write")
	}
}

func TestWriteKeepsTheProjectFile(t *testing.T) {
	const start = "# ours\napiVersion: vmreplay/v1alpha1\nkind: Project\n"
	for _, before := range []string{"", start, start + "systems:\n", start + "systems: [{host: cloud, routes: [{get: /, answer: {}}]}]\n"} {
		s := advisedSession(t, new(strings.Builder))
		if s.Write = true; before != "" {
			if err := os.WriteFile(s.stubsFile(), []byte(before), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.reportStubs(); err != nil {
			t.Fatal(err)
		}
		after, _ := os.ReadFile(s.stubsFile())
		if _, err := project.Load(s.stubsFile(), packs.Simulator().Catalog()); err != nil {
			t.Errorf("%v\n%s", err, after)
		}
		if text := string(after); strings.Count(text, "host: ") != 2+strings.Count(before, "host: ") || strings.Count(text, "# ours") != strings.Count(before, "# ours") {
			t.Errorf("want two more hosts and the same comments in\n%s\ngot\n%s", before, after)
		}
	}
}
