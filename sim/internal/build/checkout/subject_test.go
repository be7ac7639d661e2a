package checkout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// reportedBy returns what the tiny controller reports when it is built with a patch set.
func reportedBy(t *testing.T, s *Subject, set string) string {
	t.Helper()
	engine := &noteEngine{}
	rep := s.Runner(set)(func(time.Time) protocol.Engine { return engine }, bubble.Options{})
	if !rep.Clean() {
		t.Fatalf("set %s: the run did not end cleanly: %+v", set, rep)
	}
	return engine.note
}

// A noteEngine starts the process, records one message that it reports and ends the run.
type noteEngine struct{ note string }

func (l *noteEngine) Quiesced(_ time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	if len(arrivals) == 0 {
		return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "p"}}}
	}
	l.note = strings.Join([]string{arrivals[0].Op, arrivals[0].Key, arrivals[0].Text}, " ")
	return protocol.Turn{Done: true}
}

// Every patch set runs its own code, opening the same source tree again builds nothing, and the
// source tree is unchanged.
func TestSubjectRunsEverySet(t *testing.T) {
	c := tiny(t)
	before := buildtest.ModTimes(t, c.Tree.Dir)
	s := open(t, c)
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, set := range s.Sets {
		got[set.Name] = reportedBy(t, s, set.Name)
	}
	want := map[string]string{
		"none":            "nothing nothing nothing",
		"only-say-first":  "first nothing nothing",
		"only-say-second": "nothing second nothing",
		"all":             "first second nothing",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the sets differ (-want +got):\n%s", diff)
	}
	if s.Built != 4 {
		t.Errorf("%d binaries were built, want 4", s.Built)
	}
	again := open(t, c)
	if err := again.Build(again.Sets); err != nil || again.Built != 0 {
		t.Errorf("error %v, %d binaries were built the second time, want 0", err, again.Built)
	}
	if diff := cmp.Diff(before, buildtest.ModTimes(t, c.Tree.Dir)); diff != "" {
		t.Errorf("the tree was changed (-before +after):\n%s", diff)
	}
}

// A change to any input of a binary causes a rebuild.
func TestChangesAreBuilt(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links ten binaries; TestKeyFollowsPatchesBindingAndFlags covers the key")
	}
	tests := []struct {
		name   string
		change func(t *testing.T, c *Config)
		built  int
	}{
		{"nothing", func(*testing.T, *Config) {}, 0},
		{"a file of the package", func(t *testing.T, c *Config) {
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/more.go"), "package ctl\n")
		}, 1},
		{"a file that is not source", func(t *testing.T, c *Config) {
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/README.md"), "# ctl\n")
		}, 0},
		{"a patch", func(t *testing.T, c *Config) {
			testfiles.Write(t, filepath.Join(filepath.Dir(c.Patches), "0002-say-second.diff"), strings.Replace(secondPatch, `"second"`, `"later"`, 1))
		}, 1},
		{"the binding", func(t *testing.T, c *Config) { testfiles.Write(t, c.Binding, tinyBinding+"\nvar _ = 1\n") }, 1},
		{"a build flag", func(_ *testing.T, c *Config) { c.Tree.Flags = []string{"-tags=special"} }, 1},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := tiny(t)
			c.Kinds = []string{All}
			first := open(t, c)
			if err := first.Build(first.Sets); err != nil {
				t.Fatal(err)
			}
			test.change(t, &c)
			second := open(t, c)
			if err := second.Build(second.Sets); err != nil {
				t.Fatal(err)
			}
			if second.Built != test.built {
				t.Errorf("%d binaries were built, want %d", second.Built, test.built)
			}
		})
	}
}

// A change to an embedded file causes a rebuild, whatever its name.
func TestEmbeddedFilesAreBuilt(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestKeyFollowsTheFilesOfTheBuild covers the key without a build")
	}
	c := tiny(t)
	c.Kinds, c.Patches = []string{None}, ""
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/embed.go"), "package ctl\n\nimport _ \"embed\"\n\n//go:embed text.txt\nvar Text string\n")
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/text.txt"), "one")
	for i, text := range []string{"one", "two"} {
		testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/text.txt"), text)
		s := open(t, c)
		if err := s.Build(s.Sets); err != nil || s.Built != 1 {
			t.Errorf("build %d: error %v, %d binaries were built, want 1", i+1, err, s.Built)
		}
	}
}

// The source tree's own build configuration is respected.
func TestWaysToBuild(t *testing.T) {
	tests := []struct {
		name   string
		change func(t *testing.T, c *Config)
		want   string
	}{
		{"tags, a modfile and an external test package", func(t *testing.T, c *Config) {
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/tagged.go"), "//go:build special\n\npackage ctl\n\nfunc init() { Last = \"tagged\" }\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/last.go"), "package ctl\n\nvar Last = \"plain\"\n")
			c.Tree.Flags = []string{"-tags=special"}

			testfiles.Write(t, filepath.Join(c.Tree.Dir, "other.mod"), "module tiny.example\n\ngo 1.25\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "go.mod"), "this is no go.mod\n")
			c.Tree.ModFile = "other.mod"

			testfiles.Write(t, c.Binding, strings.NewReplacer(
				"package ctl", "package ctl_test",
				"First(), Second(), Third()", "ctl.First(), ctl.Second(), ctl.Last",
				"\"testing\"\n", "\"testing\"\n\n\t\"tiny.example/ctl\"\n",
			).Replace(tinyBinding))
		}, "first second tagged"},
		{"a nested module whose go.mod go may update", func(t *testing.T, c *Config) {
			if err := os.Remove(filepath.Join(c.Tree.Dir, "go.mod")); err != nil {
				t.Fatal(err)
			}
			// With -mod=mod, go would remove the "indirect" comment.
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/go.mod"), tinyMod+"\nrequire lib.example v1.0.0 // indirect\n\nreplace lib.example => ../lib\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "lib/go.mod"), "module lib.example\n\ngo 1.22\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "lib/lib.go"), "package lib\n\nconst Name = \"lib\"\n")
			testfiles.Write(t, c.Binding, strings.Replace(strings.Replace(tinyBinding, "Third()", "lib.Name", 1), "\"testing\"\n", "\"testing\"\n\n\t\"lib.example\"\n", 1))
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=mod")
		}, "first second lib"},
		{"workspace", func(t *testing.T, c *Config) {
			root := filepath.Dir(c.Tree.Dir)
			testfiles.Write(t, filepath.Join(root, "go.work"), "go 1.22\n\nuse \"./a tree\"\nuse ./lib\n")
			testfiles.Write(t, filepath.Join(root, "lib/go.mod"), "module lib.example\n\ngo 1.22\n")
			testfiles.Write(t, filepath.Join(root, "lib/lib.go"), "package lib\n\nconst Name = \"lib\"\n")
			testfiles.Write(t, c.Binding, strings.Replace(strings.Replace(tinyBinding, "Third()", "lib.Name", 1), "\"testing\"\n", "\"testing\"\n\n\t\"lib.example\"\n", 1))
		}, "first second lib"},
		{"vendor folder", func(t *testing.T, c *Config) {
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "go.mod"), tinyMod+"\nrequire lib.example v1.0.0\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "vendor/modules.txt"), "# lib.example v1.0.0\n## explicit; go 1.22\nlib.example\n")
			testfiles.Write(t, filepath.Join(c.Tree.Dir, "vendor/lib.example/lib.go"), "package lib\n\nconst Name = \"vendored\"\n")
			testfiles.Write(t, c.Binding, strings.Replace(strings.Replace(tinyBinding, "Third()", "lib.Name", 1), "\"testing\"\n", "\"testing\"\n\n\t\"lib.example\"\n", 1))
		}, "first second vendored"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if !night.Enabled() && (test.name == "workspace" || test.name == "vendor folder") {
				t.Skip("nightly: TestKubernetesJSONIsCached builds in the same layout")
			}
			c := tiny(t)
			c.Kinds = []string{All}
			test.change(t, &c)
			before := buildtest.ModTimes(t, c.Tree.Dir)
			defer func() {
				if diff := cmp.Diff(before, buildtest.ModTimes(t, c.Tree.Dir)); diff != "" {
					t.Errorf("the tree was changed (-before +after):\n%s", diff)
				}
			}()
			s := open(t, c)
			if err := s.Build(s.Sets); err != nil {
				t.Fatal(err)
			}
			if got := reportedBy(t, s, All); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
