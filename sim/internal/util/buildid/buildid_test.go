package buildid

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestProgramsHaveEqualHashesOnlyIfTheyAreEqual(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": "module m.example\n\ngo 1.24\n", "main.go": "package main\n\nvar x string\n\nfunc main() { println(x) }\n"})
	hashWith := func(ldflags string) string {
		program := filepath.Join(dir, "program")
		build := exec.Command("go", "build", "-o", program, "-ldflags=-s -w "+ldflags)
		build.Dir = dir
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		defer os.Remove(program)
		sum, err := Hash(program)
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	for _, id := range []string{"", "-buildid=fixed"} {
		first, again, other := hashWith(id+" -X main.x=a"), hashWith(id+" -X main.x=a"), hashWith(id+" -X main.x=b")
		if first != again || first == other {
			t.Errorf("with %q: want the first two hashes to be equal and the third to differ, found %s, %s and %s", id, first, again, other)
		}
	}
}

func TestTheBuildIDStandsForAProgramThatIsNoELFFile(t *testing.T) {
	hashOf := func(id, code string) string {
		dir := testfiles.New(t, map[string]string{"program": "header" + startMark + id + endMark + code})
		sum, err := Hash(filepath.Join(dir, "program"))
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	if hashOf("a/b/c/one", "code") != hashOf("a/b/c/one", "unread") {
		t.Error("expected the ID to decide, found that the rest of the file is read")
	}
	if hashOf("a/b/c/one", "code") == hashOf("a/b/c/two", "code") {
		t.Error("expected two hashes for two IDs, found one")
	}
	if hashOf("fixed", "one") == hashOf("fixed", "two") {
		t.Error("expected two hashes for two programs with an ID from -buildid, found one")
	}
}
