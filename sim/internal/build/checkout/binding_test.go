package checkout

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A generated starter binding compiles and serves runs without edits, in a source tree that matches
// its style (client-go, controller-runtime or main).
func TestBindCompiles(t *testing.T) {
	tests := []struct {
		style, program string
		tree           Tree
		plain          bool // build without the patched runtime and vmreplay's compiler flags, to reuse this module's build cache
	}{
		{"client-go", "migration", Tree{Dir: withWebappModules(t, "", map[string]string{"migration/doc.go": "package migration\n"}), Package: "./migration"}, false},
		{"controller-runtime", "nearest", Tree{Dir: "../../../..", Package: "./sim/internal/util/nearest", Flags: []string{"-gcflags="}}, true},
	}
	for _, test := range tests {
		t.Run(test.style, func(t *testing.T) {
			if !night.Enabled() && test.plain {
				t.Skip("nightly: gate-manager.bats covers another version of controller-runtime")
			}
			text, err := Bind(test.tree, test.style, agent.Pod{})
			if err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(t.TempDir(), "binding_test.go")
			if err := os.WriteFile(file, text, 0o644); err != nil {
				t.Fatal(err)
			}
			s := open(t, Config{Tree: test.tree, Binding: file, Kinds: []string{None}, PlainGo: test.plain, Cache: t.TempDir()})
			if err := s.Build(s.Sets); err != nil {
				t.Fatal(err)
			}
			programs, err := s.remotes[None].Programs()
			if err != nil || len(programs) != 1 || programs[0] != test.program {
				t.Errorf("programs are %q, error %v, want %q", programs, err, test.program)
			}
		})
	}
}

func TestBindWritesSingleCertificates(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod, "main.go": "package main\n"})
	text, err := Bind(Tree{Dir: dir, Package: "."}, styleMain, agent.Pod{CertificateFiles: []string{"/app/ca.crt"}})
	if want := `CertificateFiles: []string{"/app/ca.crt"},`; err != nil || !strings.Contains(string(text), want) {
		t.Errorf("want %s, got %v and\n%s", want, err, text)
	}
}

// One binding template supports several releases.
func TestFit(t *testing.T) {
	const text = `start({{if has "new/new.go" "func New("}}new.New(){{else}}old.Old(){{end}})`
	for want, of := range map[string]string{"start(old.Old())": "package new\n", "start(new.New())": "package new\n\nfunc New() {}\n"} {
		dir := testfiles.New(t, map[string]string{"go.mod": tinyMod, "new/new.go": of, "main.go": "package main\n"})
		if got, err := Fit(Tree{Dir: dir, Package: "."}, text); err != nil || string(got) != want {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
}

func TestBindRefuses(t *testing.T) {
	program := testfiles.New(t, map[string]string{"go.mod": tinyMod, "main.go": "package main\n\nfunc main() {}\n"})
	tests := []struct {
		name, style, want string
		tree              Tree
	}{
		{"an unknown style", "client-goo", `did you mean "client-go"`, Tree{Dir: program, Package: "."}},
		{"a program", "client-go", "--style main", Tree{Dir: program, Package: "."}},
		{"no tree", "client-go", "--tree", Tree{Dir: program + "/none", Package: "."}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if _, err := Bind(test.tree, test.style, agent.Pod{}); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q in it", err, test.want)
			}
		})
	}
}

func TestAs(t *testing.T) {
	as, err := ParseAs(three, []string{"all=both", "none=none"})
	if err != nil || as["all"] != "both" || len(as) != 2 {
		t.Errorf("got %v, %v", as, err)
	}
	for pair, want := range map[string]string{"all": "expected SET=VARIANT", "al=both": `did you mean "all"`} {
		if _, err := ParseAs(three, []string{pair}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q in it", pair, err, want)
		}
	}
}

// Checks and faults that a scenario restricts to one controller variant apply to the patch sets
// that are mapped to that variant.
func TestAsMapsRestrictedVariants(t *testing.T) {
	sets, err := Sets(three, []string{None, All})
	if err != nil {
		t.Fatal(err)
	}
	adapted, _, err := As(&scenario.Scenario{
		Schedule: []scenario.Fault{{Variants: []string{"both"}}, {Variants: []string{"wake"}}, {}},
		Expect:   []check.Check{{Name: "fast", Variants: []string{"wake", "both"}}, {Name: "never", Variants: []string{"wake"}}},
	}, map[string]string{None: "none", All: "both"}, sets, []string{"none", "both", "wake"})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]scenario.Fault{{Variants: []string{All}}, {}}, adapted.Schedule); diff != "" {
		t.Errorf("faults (-want +found):\n%s", diff)
	}
	if len(adapted.Expect) != 1 || !slices.Equal(adapted.Expect[0].Variants, []string{All}) {
		t.Errorf("want the check fast for the set all, found %+v", adapted.Expect)
	}
}
