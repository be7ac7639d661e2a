package checkout

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// countedCode has a branch that no call enters, and every construct that ends a block.
const countedCode = `package ctl

import "errors"

type (
	Request    struct{ Spec Spec }
	Spec       struct{ Size int; TLS bool ` + "`json:\"tls\"`" + ` }
	Result     struct{}
	Reconciler struct{ steps map[string]func(int) int }
)

var double = func(n int) int { return 2 * n }

func (r *Reconciler) Reconcile(req Request) (Result, error) {
	n, err := check(req.Spec.Size)
	if err != nil {
		n = syntax(-n)
		return Result{}, err
	}
	if req.Spec.TLS {
		n += certificate()
	}
	_ = syntax(double(n))
	return Result{}, nil
}

func check(n int) (int, error) {
	if n < 0 { return 0, errors.New("negative") } /* else */ else /* if */ if n == 0 {
		return 1, nil
	} else {
	}
	return n, nil
}

func certificate() int {
	a := 1

	a++
	a++
	a++
	a++
	return a
}

func syntax(n int) int {
	defer func() { _ = recover() }()
	{
		n++
	}
	{
	}
again:
	n++
outer:
	for i := 0; func() bool { return i < 2 }(); i++ {
		for range []int{1} {
			continue outer
		}
	}
	if n < 6 {
		goto again
	}
	switch {
	}
	switch n++; {
	case n > 100:
	case n > 1:
		n++
		fallthrough
	default:{ n-- }
	}
	switch v := any(func() {}).(type) {
	case int:
		n += v
	}
	select {
	case <-make(chan int):
		n++
	default:
	}
	if f := func() int { return n }; f() > 8 {
		panic("large")
		n++
	}
	return n
}

func _() { _ = 1 }

func Calls() {
	for _, size := range []int{0, 3} {
		(&Reconciler{}).Reconcile(Request{Spec{Size: size}})
	}
}
`

func countedTree(t *testing.T) Config {
	dir := testfiles.New(t, map[string]string{
		"go.mod":          tinyMod,
		"ctl/ctl.go":      countedCode,
		"ctl/own_test.go": "package ctl\n\nimport \"testing\"\n\nfunc TestCalls(*testing.T) { Calls() }\n",
		"binding.txt":     strings.Replace(tinyBinding, `env.Note("tiny", First(), Second(), Third())`, `Calls(); env.Note("tiny", "", "", "")`, 1),
	})
	return Config{Tree: Tree{Dir: dir, Package: "./ctl"}, Binding: filepath.Join(dir, "binding.txt"), Kinds: []string{None}, Cache: t.TempDir()}
}

func goIn(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %s: %v\n%s", args[0], err, out)
	}
}

// A run's profile equals that of go test for the same calls, and the first blocker is the branch that they
// never enter.
func TestCoverageEqualsThatOfGoTest(t *testing.T) {
	c := countedTree(t)
	s := open(t, c)
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	begin := func(time.Time) protocol.Engine { return &noteEngine{} }
	first, again := s.Runner(None)(begin, bubble.Options{}), s.Runner(None)(begin, bubble.Options{})
	if !slices.Equal(first.Blocks, again.Blocks) {
		t.Errorf("expected the same blocks twice, found\n%x\n%x", first.Blocks, again.Blocks)
	}
	files, err := c.Tree.SourceFiles()
	if err != nil || len(files) != 1 {
		t.Fatalf("expected one source file, found %v, error %v", files, err)
	}
	ran := coverage.BlockSet{}
	ran.Add(first.Blocks)
	report := coverage.Load([]coverage.SourceFile{{Name: files[0].Name, Path: files[0].Name, Package: files[0].Package, Text: []byte(countedCode)}}).Report(ran, nil)

	path := filepath.Join(t.TempDir(), "cover.out")
	goIn(t, c.Tree.Dir, "test", "-vet=off", "-coverprofile="+path, "./ctl")
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	profile, err := report.ProfileWith(coverage.GoCoverTool(t.Context(), c.Tree.Dir))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(slices.Sorted(strings.Lines(string(want))), slices.Sorted(strings.Lines(string(profile)))); diff != "" {
		t.Errorf("the profiles differ (-go test +vmreplay):\n%s", diff)
	}
	if err := os.WriteFile(path, profile, 0o644); err != nil {
		t.Fatal(err)
	}
	goIn(t, c.Tree.Dir, "tool", "cover", "-func="+path)

	blocker := coverage.Blocker{
		Position: coverage.Position{File: "ctl/ctl.go", Line: 20}, Source: "if req.Spec.TLS {", Outcome: coverage.NeverTrue, Statements: 7,
		Needs: []coverage.Prerequisite{{Type: coverage.NeedsField, Name: "spec.tls"}},
	}
	if len(report.Blockers) == 0 || !cmp.Equal(report.Blockers[0], blocker) {
		t.Errorf("expected the first blocker to be %+v, found %+v", blocker, report.Blockers)
	}
}
