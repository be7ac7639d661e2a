package suitetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// modeTests is storeTests, whose TestNow gets the race of Later if a variable or one of its data files says "late".
var modeTests = strings.NewReplacer(`import "testing"`, `import (
	"os"
	"path/filepath"
	"testing"
)

func isLate() bool {
	files, _ := filepath.Glob("testdata/*/*.mode")
	for _, file := range files {
		if text, _ := os.ReadFile(file); string(text) == "late" {
			return true
		}
	}
	return os.Getenv("MODE") == "late"
}`, `s.Now("web")`, `if isLate() {
		s.Later("web")
	} else {
		s.Now("web")
	}`).Replace(storeTests)

// modeRepository has a suite that reaches its data files only through links, so that its code names none of their folders.
func modeRepository(t *testing.T) gatedRepository {
	c := storeRepository(t)
	write(t, c.module(), map[string]string{
		"store/store_test.go": modeTests, "store/testdata/.keep": "", "config/v1/a.mode": "now", "config/v2/a.mode": "late",
	})
	c.link("config/current", "v1")
	c.link("store/testdata/settings", "../../config/current")
	c.commit()
	return c
}

func (c gatedRepository) link(name, target string) {
	c.t.Helper()
	path := filepath.Join(c.module(), name)
	os.Remove(path)
	if err := os.Symlink(target, path); err != nil {
		c.t.Fatal(err)
	}
}

func TestAChangeReachesTheSuitesThatReadIt(t *testing.T) {
	const newRace = `^1\. "TestNow" fails`
	t.Run("a file behind a link", func(t *testing.T) {
		c := modeRepository(t)
		c.edit("config/v1/a.mode", "now", "late")
		c.gate(exitFailed, newRace, `may depend on config/v1/a.mode`)
	})
	t.Run("a link to another folder", func(t *testing.T) {
		c := modeRepository(t)
		c.link("config/current", "v2")
		c.gate(exitFailed, newRace, `may depend on config/current`)
	})
	t.Run("a submodule that gains a file", func(t *testing.T) {
		c := modeRepository(t)
		c.git("-c", "protocol.file.allow=always", "submodule", "add", c.root, "op/library")
		c.link("store/testdata/more", "../../library")
		c.commit()
		library := gatedRepository{t, filepath.Join(c.module(), "library")}
		write(t, library.root, map[string]string{"b.mode": "late"})
		library.commit()
		c.gate(exitFailed, newRace, `may depend on library/b.mode`)
	})
	t.Run("an empty change", func(t *testing.T) {
		storeRepository(t).gate(exitInconclusive, `expected a change, found that the working tree equals main`, `^done no verdict`)
	})
}

func TestAGeneratedFileThatGitIgnoresIsDoubtedOnlyIfItsSourceChanges(t *testing.T) {
	c := modeRepository(t)
	write(t, c.module(), map[string]string{".gitignore": "/generated\n", "generated/a.mode": "now", "store/doc.go": "// +mode=now\npackage store\n"})
	c.link("store/testdata/made", "../../generated")
	c.commit()
	c.edit("README.md", "words", "other words")
	c.edit("store/store.go", "go s.add(name)", "go s.add(name + name)")
	c.gate(exitOK, `^done 0 new findings, 1 known`)
	c.commit()
	c.edit("store/doc.go", "now", "late")
	c.edit("generated/a.mode", "now", "late")
	c.gate(exitInconclusive, `may or may not be new`, `generated/a.mode, which git ignores and which may be generated from the changed store/doc.go`)
}

func TestAChangeOfTestsThatAreNotSearchedIsNamed(t *testing.T) {
	c := storeRepository(t)
	c.edit("vmreplay.yaml", "[./store]", "[./...]")
	write(t, c.module(), map[string]string{"e2e/store.go": storeCode})
	c.commit()
	write(t, c.module(), map[string]string{"e2e/store_test.go": storeTests})
	c.gate(exitInconclusive, `the change edits tests of ./e2e, which no wildcard selects`)

	c.edit("vmreplay.yaml", "simulate:", "realEnvtest: [./e2e]\nsimulate:")
	c.commit()
	c.edit("e2e/store_test.go", `"web"`, `"db"`)
	c.gate(exitOK, `the change edits tests that this command does not search, in ./e2e`)

	c.git("rm", "op/vmreplay.yaml") // a search of a module without suites simulates all other packages
	c.commit()
	c.edit("e2e/store_test.go", `"db"`, `"web"`)
	c.gate(exitInconclusive, `the change edits tests of ./e2e, which no wildcard selects`)
}
