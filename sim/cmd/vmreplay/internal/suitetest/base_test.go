package suitetest

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// The function Later has a race, which TestLater shows. The function Now has none.
const (
	storeCode = `package store

import (
	"sync"
	"time"
)

type Store struct {
	mu    sync.Mutex
	names []string
}

func (s *Store) add(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.names = append(s.names, name)
}

func (s *Store) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.names)
}

func (s *Store) Later(name string) {
	go s.add(name)
	time.Sleep(50 * time.Millisecond)
}

func (s *Store) Now(name string) {
	s.add(name + "")
}
`
	storeTests = `package store

import "testing"

func TestLater(t *testing.T) {
	var s Store
	s.Later("web")
	if s.Count() == 0 {
		t.Error("Later has added nothing")
	}
}

func TestNow(t *testing.T) {
	var s Store
	s.Now("web")
	if s.Count() != 1 {
		t.Error("Now has added nothing")
	}
}
`
	// In tableTests, the set-up decides whether a second subtest has the race of Later.
	tableTests = `package store

import "testing"

var usual func(*Store, string)

func TestMain(m *testing.M) {
	setUp()
	m.Run()
}

func TestAdds(t *testing.T) {
	for i, name := range []string{"late", "usual"} {
		t.Run(name, func(t *testing.T) {
			var s Store
			[]func(*Store, string){(*Store).Later, usual}[i](&s, "web")
			if s.Count() == 0 {
				t.Error("nothing is added")
			}
		})
	}
}

func setUp() { usual = (*Store).Now }
`
	soundNow = `s.add(name + "")`
	racyNow  = "go func() { s.mu.Lock(); s.names = []string{name}; s.mu.Unlock() }()\n\ttime.Sleep(time.Millisecond)"
)

// A gatedRepository is a git repository whose module is in the folder op.
type gatedRepository struct {
	t    *testing.T
	root string
}

func storeRepository(t *testing.T) gatedRepository {
	c := gatedRepository{t, t.TempDir()}
	write(t, c.module(), map[string]string{
		"go.mod": "module example.com/op\n\ngo 1.25.0\n", "README.md": "words\n",
		"vmreplay.yaml":  "apiVersion: vmreplay/v1alpha1\nkind: Project\nsimulate: [./store]\n",
		"store/store.go": storeCode, "store/store_test.go": storeTests,
	})
	c.git("init", "--initial-branch=main")
	c.commit()
	return c
}

func (c gatedRepository) module() string { return filepath.Join(c.root, "op") }

func (c gatedRepository) git(args ...string) string {
	c.t.Helper()
	cmd := exec.Command("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}, args...)...)
	cmd.Dir = c.root
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("git %s: %v\n%s", args, err, out)
	}
	return string(out)
}

func (c gatedRepository) commit() {
	c.git("add", "--all")
	c.git("commit", "--message=change")
}

func (c gatedRepository) edit(file, old, replacement string) {
	c.t.Helper()
	text := contentOf(c.t, filepath.Join(c.module(), file))
	if !strings.Contains(text, old) {
		c.t.Fatalf("%s: expected the text %q", file, old)
	}
	write(c.t, c.module(), map[string]string{file: strings.Replace(text, old, replacement, 1)})
}

// gate runs the search of a change, and returns its standard output. A space in a pattern also matches the break of a line.
func (c gatedRepository) gate(code int, patterns ...string) string {
	c.t.Helper()
	for i := range patterns {
		patterns[i] = strings.ReplaceAll(patterns[i], " ", `\s+`)
	}
	index := filepath.Join(c.root, ".git/index")
	before := contentOf(c.t, index)
	stdout, _ := vmreplayTest(c.t, c.module(), "--base=main", "./...").expect(code, patterns...)
	if contentOf(c.t, index) != before {
		c.t.Error("the search has changed the index")
	}
	return stdout
}

func TestAChangeFailsOnlyForTheRacesThatItAdds(t *testing.T) {
	t.Run("a change that no suite reaches", func(t *testing.T) {
		c := storeRepository(t)
		write(t, c.module(), map[string]string{"store/slow_test.go": "//go:build slow\n\npackage store\n"})
		c.commit()
		c.edit("README.md", "words", "other words")
		c.edit("store/store.go", "type Store", "// A comment\ntype Store")
		c.gate(exitOK, `^done nothing was searched`, `has 2 files, and reaches no test of 1 suite`, `some tests of the suite ./store need -tags slow`)
	})
	t.Run("an old race in edited code", func(t *testing.T) {
		c := storeRepository(t)
		write(t, c.module(), map[string]string{"unit/unit_test.go": "package unit\n"})
		c.edit("store/store.go", "go s.add(name)", "// moved\n\tgo s.add(name + name)")
		c.gate(exitOK, `^known "TestLater" fails at store/store_test.go:\d+ on main \S+ too; trigger: .*stalls`, `^done 0 new findings, 1 known`,
			`all faults of 2 tests, because the change edits \(\*Store\).Later`, `1 package of ordinary tests`)
	})
	t.Run("a new race", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store.go", soundNow, racyNow)
		first := c.gate(exitFailed, `^1\. "TestNow" fails`, `it is new: on main`, `passes the change at store/store.go:\d+`, `^done 1 new finding, 1 known`)
		if second := c.gate(exitFailed); second != first {
			t.Errorf("two searches differ:\n%s%s", first, second)
		}
		if status := c.git("status", "--porcelain", "--ignored"); status != " M op/store/store.go\n" {
			t.Errorf("expected only the user's edit, found\n%s", status)
		}
	})
	t.Run("a new race with coverage", func(t *testing.T) { // the cover tool ignores an overlay
		c := storeRepository(t)
		c.edit("store/store.go", soundNow, racyNow)
		vmreplayTest(t, c.module(), "--base=main", "-coverpkg=./...", "./...").expect(exitFailed, `it\s+is\s+new`)
	})
	t.Run("a new test with an old race", func(t *testing.T) {
		c := storeRepository(t)
		const again = "func TestAgain(t *testing.T) {\n\tvar s Store\n\ts.Later(\"db\")\n\tif s.Count() < 1 {\n\t\tt.Error(\"empty\")\n\t}\n}\n\n"
		c.edit("store/store_test.go", "func TestNow", again+"func TestNow")
		c.gate(exitFailed, `^1\. "TestAgain" fails`, `all faults of 2 tests that the change adds or edits`)
	})
	t.Run("an edited test with an old race", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store_test.go", `s.Now("web")`, `s.Later("web")`)
		c.edit("store/store.go", "go s.add(name)", "go s.add(name + name)")
		c.gate(exitFailed, `^1\. "TestNow" fails`, `^done 1 new finding`)
	})
	t.Run("a new race at the assertion of an old one", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store_test.go", "s.Later(\"web\")\n\tif s.Count() == 0", "s.Now(\"db\")\n\ts.Later(\"web\")\n\tif s.Count() < 2")
		c.commit()
		c.edit("store/store.go", soundNow, "go s.add(name)\n\ttime.Sleep(time.Millisecond)")
		c.edit("store/store_test.go", "s.Count() != 1", "s.Count() > 1")
		c.gate(exitFailed, `^1\. "TestLater" fails`, `it is new: on main`)
	})
	t.Run("a set-up that gives an old race to another test", func(t *testing.T) {
		c := storeRepository(t)
		write(t, c.module(), map[string]string{"store/store_test.go": tableTests})
		c.commit()
		c.edit("store/store_test.go", "usual = (*Store).Now", "usual = (*Store).Later")
		c.gate(exitFailed, `^1\. "TestAdds/usual" fails`, `it is new: on main`)
	})
	t.Run("renamed subtests", func(t *testing.T) {
		c := storeRepository(t)
		write(t, c.module(), map[string]string{"store/store_test.go": strings.Replace(tableTests, "usual = (*Store).Now", "usual = (*Store).Later", 1)})
		c.commit()
		c.edit("store/store_test.go", `"late"`, `"first"`)
		c.edit("store/store_test.go", `"usual"`, `"second"`)
		c.gate(exitOK, `^done 0 new findings, 1 known`)
	})
	t.Run("the base has its own data files, and no added file", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store_test.go", `import "testing"`, `import ("os"; "testing")`)
		c.edit("store/store_test.go", `s.Now("web")`, `if mode, _ := os.ReadFile("mode.txt"); string(mode) == "late" { s.Later("web") } else { s.Now("web") }`)
		write(t, c.module(), map[string]string{"store/mode.txt": "now"})
		c.commit()
		write(t, c.module(), map[string]string{"store/mode.txt": "late", "store/added.go": "package store\n\nvar _ = (*Store).Added\n"})
		c.edit("store/store.go", "func (s *Store) Now", "func (s *Store) Added() {}\n\nfunc (s *Store) Now")
		c.gate(exitFailed, `^1\. "TestNow" fails`, `it is new: on main`)
	})
	t.Run("generated code that git ignores", func(t *testing.T) {
		c := storeRepository(t)
		write(t, c.module(), map[string]string{".gitignore": "zz_*.go\n", "store/zz_made.go": "package store\n", "store/made.tmpl": "one"})
		c.commit()
		c.edit("store/made.tmpl", "one", "other")
		c.gate(exitInconclusive, `may or may not be new`, `store/zz_made.go, which git ignores`)
	})
	t.Run("a broken test", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store_test.go", "s.Count() != 1", "s.Count() != 2")
		c.gate(exitFailed, `^broken "TestNow" fails`)
		c.commit()
		c.edit("store/store.go", soundNow, "s.add(name)")
		c.edit("store/store_test.go", "func TestNow", "func TestAtOnce")
		c.gate(exitInconclusive, `^no verdict "TestAtOnce" fails`, `it fails on main \S+ too`)
	})
	t.Run("a base that does not build", func(t *testing.T) {
		c := storeRepository(t)
		c.edit("store/store.go", "go s.add(name)", "go s.add(missing)")
		c.commit()
		c.edit("store/store.go", "missing", "name")
		c.gate(exitInconclusive, `store/store.go:\d+:\d+: undefined: missing`, `may or may not be new: on main`, `^done no verdict`)
	})
	t.Run("bad input", func(t *testing.T) {
		c := storeRepository(t)
		vmreplayTest(t, c.module(), "--budget=1", "--base=mian").expect(exitBadInput, `--base: expected a git revision, found "mian"`)
		vmreplayTest(t, c.module(), "--base=").expect(exitBadInput, `--base: expected a git revision such as main`)
		vmreplayTest(t, c.module(), "--base=main", "--baseline=known.yaml", "--update-baseline").expect(exitBadInput, `--update-baseline: --base tries only a part`)
		vmreplayTest(t, t.TempDir(), "--for=1m", "--base=main").expect(exitBadInput, `--base: .*expected a folder in a git repository`)
	})
}

func TestANewSpecThatExposesAnOldRace(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: links an envtest suite six times")
	}
	const specs = "accounts/accounts_test.go"
	for spec, code := range map[string]int{"publishes its region": exitOK, "gets the pull secret of its registry": exitFailed} {
		c := packageRepository(t, "accounts", filepath.Join(suiteFixture, "testdata/races"))
		whole := contentOf(t, filepath.Join(c.module(), specs))
		c.edit(specs, regexp.MustCompile(`(?s)\tIt\("`+spec+`".*?\n\t}\)\n`).FindString(whole), "")
		c.commit()
		write(t, c.module(), map[string]string{specs: whole})
		reason := map[int]string{exitOK: `the change's test exposes an old race`, exitFailed: `it is new`}[code]
		c.gate(code, `all faults of [12] tests? that the change adds`, reason)
	}
}
