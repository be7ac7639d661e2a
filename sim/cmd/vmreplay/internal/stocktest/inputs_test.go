package stocktest

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// An input decides whether the planted failure of a package happens.
type input struct {
	// code declares the function Read, in the package itself. NAME stands for the package's name.
	code string
	// set makes Read return a value.
	set func(t *testing.T, p *testPackage, isBroken bool)
}

func readsFile(path string) input {
	return input{
		code: `func Read() bool { text, _ := os.ReadFile("` + path + `"); return string(text) == "sick" }`,
		set: func(t *testing.T, p *testPackage, isBroken bool) {
			testfiles.Write(t, p.path(path), word(isBroken))
		},
	}
}

// inRoot returns the code of an input whose statements use root, an os.Root of the package's folder.
func inRoot(statements string) string {
	return `func Read() bool { root, _ := os.OpenRoot("."); defer root.Close(); ` + statements + ` }`
}

// word returns texts of one length, so that the size of a file does not show an edit.
func word(isBroken bool) string {
	if isBroken {
		return "sick"
	}
	return "well"
}

// addsFile breaks a package with one more file in a folder.
func addsFile(t *testing.T, p *testPackage, isBroken bool) {
	testfiles.Write(t, p.path("testdata/good.yaml"), "")
	os.Remove(p.path("testdata/bad.yaml"))
	if isBroken {
		testfiles.Write(t, p.path("testdata/bad.yaml"), "")
	}
}

func setsVariable(_ *testing.T, p *testPackage, isBroken bool) {
	p.variable = "STATE_" + p.name + "=" + word(isBroken)
}

var inputs = []input{
	readsFile("testdata/state.txt"),
	readsFile("../config/NAME/state.txt"),
	readsFile("../../outside/NAME/state.txt"),
	{`func Read() bool { _, err := os.Stat("testdata/bad.yaml"); return err == nil }`, addsFile},
	{`func Read() bool { entries, _ := os.ReadDir("testdata"); return len(entries) > 1 }`, addsFile},
	{`func Read() bool { files, _ := filepath.Glob("testdata/*.yaml"); return len(files) > 1 }`, addsFile},
	{`func Read() bool { _, err := fs.ReadFile(os.DirFS("testdata"), "bad.yaml"); return err == nil }`, addsFile},
	{inRoot(`_, err := root.Stat("testdata/bad.yaml"); return err == nil`), addsFile},
	{inRoot(`text, _ := root.ReadFile("testdata/state.txt"); return string(text) == "sick"`), readsFile("testdata/state.txt").set},
	{inRoot(`target, _ := root.Readlink("testdata/link"); return target == "sick"`), setsLink},
	// This write always fails, but its error shows whether the file exists.
	{inRoot(`return !os.IsNotExist(root.Mkdir("testdata/bad.yaml/folder", 0o700))`), addsFile},
	{`func Read() bool { return os.Getenv("STATE_NAME") == "sick" }`, setsVariable},
	{`func Read() bool { return os.ExpandEnv("$STATE_NAME") == "sick" }`, setsVariable},
	{"//go:embed testdata/state.txt\nvar state string\nfunc Read() bool { return state == \"sick\" }", readsFile("testdata/state.txt").set},
	{`func Read() bool { return isSick }`, func(t *testing.T, p *testPackage, isBroken bool) {
		testfiles.Write(t, p.path("constant.go"), "package "+p.name+"\nconst isSick = "+strconv.FormatBool(isBroken)+"\n")
	}},
	{readsFile("testdata/link").code, setsLink},
	{`func Read() bool { target, _ := os.Readlink("testdata/link"); return target == "sick" }`, setsLink},
}

func setsLink(t *testing.T, p *testPackage, isBroken bool) {
	testfiles.Write(t, p.path("testdata/"+word(isBroken)), word(isBroken))
	os.Remove(p.path("testdata/link"))
	if err := os.Symlink(word(isBroken), p.path("testdata/link")); err != nil {
		t.Fatal(err)
	}
}

func (p *testPackage) path(name string) string {
	return filepath.Join(p.dir, strings.ReplaceAll(name, "NAME", p.name))
}

func (p *testPackage) setBroken(t *testing.T, isBroken bool) {
	p.isBroken = isBroken
	p.input.set(t, p, isBroken)
}
