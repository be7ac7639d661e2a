package gocmd

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func open(t *testing.T, o Options) *GoTool {
	t.Helper()
	tool, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	return tool
}

// A source tree that needs GOEXPERIMENT=jsonv2 is built with it.
func TestJSONv2Experiment(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": listedMod, "json.go": "package tiny\n\nimport _ \"encoding/json/jsontext\"\n"})
	if _, err := open(t, Options{Dir: dir}).Run("list", "-deps", "."); err != nil {
		t.Fatal(err)
	}
}

// git status refreshes the entry of a file whose time has changed.
func TestAStampLeavesTheIndexOfGitAlone(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": listedMod, "main.go": "package main\n"})
	for _, args := range [][]string{{"init"}, {"add", "."}} {
		if out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	if err := os.Chtimes(filepath.Join(dir, "main.go"), time.Time{}, time.Unix(1e9, 0)); err != nil {
		t.Fatal(err)
	}
	index := filepath.Join(dir, ".git/index")
	before, _ := os.ReadFile(index)
	if _, err := open(t, Options{Dir: dir}).Run("list", "-buildvcs=true", "-json", "."); err != nil {
		t.Fatal(err)
	}
	if after, _ := os.ReadFile(index); len(before) == 0 || !bytes.Equal(before, after) {
		t.Error("expected the same index after the go command, found another")
	}
}

// The go command refuses to list a package whose module only a dependency requires.
func TestOnePackageThatCannotBeListedHidesNoOther(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod": "module operator.example\n\ngo 1.25\n\nrequire sigs.k8s.io/json v0.0.0\n\n" +
			"replace sigs.k8s.io/json => ./json\n\nreplace k8s.io/client-go => ./client-go\n",
		"json/go.mod":                   "module sigs.k8s.io/json\n\ngo 1.25\n\nrequire k8s.io/client-go v0.0.0\n",
		"json/json.go":                  "package json\n",
		"client-go/go.mod":              "module k8s.io/client-go\n\ngo 1.25\n",
		"client-go/util/workqueue/q.go": "package workqueue\n",
	})
	dirs := open(t, Options{Dir: dir}).Find("sigs.k8s.io/json", "k8s.io/client-go/util/workqueue")
	if len(dirs) != 1 || filepath.Base(dirs["sigs.k8s.io/json"].Dir) != "json" {
		t.Errorf("want only the directory of sigs.k8s.io/json, got %v", dirs)
	}
}
