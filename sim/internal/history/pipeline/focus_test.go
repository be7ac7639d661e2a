package pipeline

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

const focusFixture = "../../../../fixtures/examples/webapp"

// selectorOfWebApp returns a function to which only a WebApp leads, with its program.
func selectorOfWebApp(t *testing.T) (*coverage.Codebase, *coverage.Callable) {
	t.Helper()
	const file = "internal/controller/webapp.go"
	text, err := os.ReadFile(filepath.Join(focusFixture, file))
	if err != nil {
		t.Fatal(err)
	}
	program := coverage.Load([]coverage.SourceFile{{Name: file, Path: file, Package: "controller", Text: text}})
	all := program.DeclaredFunctions()
	return program, all[slices.IndexFunc(all, func(f *coverage.Callable) bool { return f.Name == "selector" })]
}

func TestFocusSelectsTheKindsOfAChange(t *testing.T) {
	program, f := selectorOfWebApp(t)
	for name, c := range map[string]struct {
		chosen, others []string
		first          string
		alone          bool
	}{
		"a function":      {others: []string{"README.md"}, first: "WebApp", alone: true},
		"also a manifest": {others: []string{"config/role.yaml"}, first: "WebApp"},
		"--kind":          {chosen: []string{"NodeRule"}, first: "NodeRule", alone: true},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := Open(t.Context(), &Options{Dir: focusFixture, Choice: discover.Options{Kinds: c.chosen}, Search: &explore.Session{T: t}}, Role{})
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			p.Focus(&coverage.ChangedCode{
				Programs: [2]*coverage.Codebase{program, program}, Others: c.others,
				Functions: []*coverage.ChangedFunction{{Callable: f, Versions: [2]*coverage.Callable{f, f}}},
			})
			heir, err := p.OpenQuietly(focusFixture, p.Subject.Choice)
			if err != nil {
				t.Fatal(err)
			}
			defer heir.Close()
			for _, o := range []*discover.Operator{p.Subject.Operator, heir.Subject.Operator} {
				if o.Samples[0].GetKind() != c.first || (len(o.Samples) == 1) != c.alone {
					t.Errorf("got %s as the first of %d samples, want %+v", o.Samples[0].GetKind(), len(o.Samples), c)
				}
			}
		})
	}
}

func TestAnyKindMayLeadToAFunctionWithoutAKnownKind(t *testing.T) {
	program, known := selectorOfWebApp(t)
	p, err := Open(t.Context(), &Options{Dir: focusFixture, Search: &explore.Session{T: t}}, Role{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	code := &coverage.ChangedCode{Programs: [2]*coverage.Codebase{program, program}}
	kindsWith := func(f *coverage.Callable) []string {
		code.Functions = append(code.Functions, &coverage.ChangedFunction{Callable: f, Versions: [2]*coverage.Callable{f, f}})
		return KindsOf(p.Subject.Operator, code)
	}
	if got := kindsWith(known); !slices.Contains(got, "WebApp") {
		t.Errorf("want WebApp, got %v", got)
	}
	if got := kindsWith(&coverage.Callable{Name: "unknown"}); got != nil {
		t.Errorf("want no restriction, got %v", got)
	}
}
