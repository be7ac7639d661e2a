package suitetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// packageRepository returns a repository with one package of envtest tests, which is a copy of a folder.
func packageRepository(t *testing.T, name, from string) gatedRepository {
	c := gatedRepository{t, t.TempDir()}
	if err := os.CopyFS(filepath.Join(c.module(), name), os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"go.mod", "go.sum"} {
		write(t, c.module(), map[string]string{file: contentOf(t, filepath.Join(suiteFixture, file))})
	}
	c.git("init", "--initial-branch=main")
	c.commit()
	return c
}

// A mutation replaces a text in one file of testdata/tickets.
type mutation struct{ file, old, replacement string }

func (m mutation) repository(t *testing.T) gatedRepository {
	c := packageRepository(t, "tickets", "testdata/tickets")
	c.edit("tickets/"+m.file, m.old, m.replacement)
	return c
}

var (
	// Without faults, only a unit test runs the changed helper.
	retriesNoServerError = mutation{"tickets.go", "!apierrors.IsAlreadyExists(err)", "!apierrors.IsAlreadyExists(err) && !apierrors.IsInternalError(err)"}
	// The new test is sound by itself, but only hopes that its ticket is gone before the next test takes the name.
	leavesATicketBehind = mutation{"tickets_test.go", "// A change may add a test here.", `func TestATicketIsReleased(t *testing.T) {
	held := ticket("second")
	held.Finalizers = []string{"example.com/ticket"}
	NewWithT(t).Expect(errors.Join(api.Create(t.Context(), held), api.Delete(t.Context(), held))).To(Succeed())
	time.Sleep(100 * time.Millisecond)
}`}
)

func TestThePlanHasTheFaultsThatLeadToAChangedHelper(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite three times, for a rule that a unit test of the search has too")
	}
	c := retriesNoServerError.repository(t)
	vmreplayTest(t, c.module(), "--base=main", "--budget=1", "./...").
		expect(exitInconclusive, `plan\s+is\s+unfinished\s+after\s+\d+\s+of\s+its\s+\d+\s+faults`, `leave\s+out\s+--budget`)
	c.gate(exitFailed, `it is new`, `the faults that can meet the changed functions in 2 tests`, `passes the change at tickets/tickets.go:\d+`)
}

func TestThePlanHasTheTestAfterANewOne(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite twice, for a rule that a unit test of the search has too")
	}
	leavesATicketBehind.repository(t).gate(exitFailed, `^1\. "TestASecondTicketIsIssued" fails`, `all faults of 2 tests that the change adds`)
}

func TestThePlanOfAChangeMustEndCanBeDividedAndGetsSpareSchedules(t *testing.T) {
	c := storeRepository(t)
	c.edit("store/store.go", soundNow, "s.add(name)")
	vmreplayTest(t, c.module(), "--base=main", "--budget=1", "./...").expect(exitInconclusive, `plan\s+is\s+unfinished`, `leave\s+out\s+--budget`)
	out := t.TempDir()
	for _, shard := range []string{"1", "2"} {
		report, _ := vmreplayTest(t, c.module(), "--base=main", "--shard="+shard+"/2", "--format=json", "./...").expect(exitOK)
		write(t, out, map[string]string{shard + ".json": report})
	}
	vmreplay(t, out, "merge", "1.json", "2.json").expect(exitOK, `^done\s+0 new findings, 1 known`, `the faults outside the change`)
	vmreplayTest(t, c.module(), "--base=main", "--budget=40", "./...").expect(exitOK, `^tried\s+40 schedules`, `^done\s+0 new findings, 1 known`)
}

// The base has no race, so whatever a search of all faults finds in a mutant is new.
func TestTheGatePassesNoMutantInWhichTheWholeSearchFindsARace(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite for each mutant")
	}
	const wholeSearch = "--budget=60"
	vmreplayTest(t, packageRepository(t, "tickets", "testdata/tickets").module(), wholeSearch, "./...").expect(exitOK, `passed with 100% of`)
	racy := 0
	mutations := map[string]mutation{
		"a helper that retries less":    retriesNoServerError,
		"a test that leaves an object":  leavesATicketBehind,
		"a dropped watch":               {"tickets.go", "Watches(&corev1.Secret{}", "Watches(&corev1.Service{}"},
		"a dropped error of the create": {"tickets.go", "isTransient(err) {\n\t\treturn err", "isTransient(err) {\n\t\treturn nil"},
		"a dropped error of the update": {"tickets.go", "return r.Update(ctx, ticket)", "_ = r.Update(ctx, ticket)\n\treturn nil"},
		"a caller that drops errors":    {"tickets.go", "return ctrl.Result{}, r.issue(ctx, &ticket)", "_ = r.issue(ctx, &ticket)\n\treturn ctrl.Result{}, nil"},
		"a test that waits too little":  {"tickets_test.go", "g.Eventually(", "time.Sleep(100 * time.Millisecond)\n\tg.Consistently("},
		"another value":                 {"tickets.go", `"issued"`, `"valid"`},
	}
	for name, m := range mutations {
		t.Run(name, func(t *testing.T) {
			c := m.repository(t)
			whole := vmreplayTest(t, c.module(), wholeSearch, "./...")
			_, _ = whole.Output() // the exit code is the result
			code := whole.ProcessState.ExitCode()
			if code == exitFailed {
				racy++
			}
			c.gate(code)
		})
	}
	if racy < len(mutations)/2 {
		t.Errorf("expected the whole search to find a race in most of the %d mutants, found one in %d", len(mutations), racy)
	}
}
