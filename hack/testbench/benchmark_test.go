//go:build linux

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const controller = `package m

func Reconcile() int { return 1 }

func longerThanTheOtherFunction() int { return 2 }
`

const controllerTest = `package m

import ("os"; "testing")

func TestDiffers(t *testing.T) { if os.Getenv("SIDE") == "" { t.Fail() } }
func TestPasses(t *testing.T) { os.WriteFile("litter", nil, 0o600) }
`

// tinyModule returns the options for a module without dependencies, in which a script stands in for vmreplay.
func tinyModule(t *testing.T, cases ...string) options {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/m\n\ngo 1.25\n", "m.go": controller, "m_test.go": controllerTest,
		"vmreplay": "#!/bin/sh\nSIDE=simulated exec go \"$@\"\n",
	} {
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700)
	}
	t.Setenv("KUBEBUILDER_ASSETS", dir)
	return options{dir: dir, vmreplay: dir + "/vmreplay", keep: t.TempDir(), cases: cases, args: splitArgs([]string{"-vet=off", "./..."})}
}

func TestFailingTestIsComparedAndCheckoutStays(t *testing.T) {
	o := tinyModule(t, edited, unchanged, focused)
	var out strings.Builder
	if err := run(t.Context(), o, &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| 1 of 2; exit codes 1 and 0 |\n| without builds |", "| 1 of 1 |", "`m.go:4`", "`-run=^TestPasses$`",
		`"TestDiffers": fail with go test, pass with vmreplay test`,
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in\n%s", want, &out)
		}
	}
	source, _ := os.ReadFile(o.dir + "/m.go")
	files, _ := os.ReadDir(o.dir)
	kept, _ := os.ReadDir(o.keep)
	if string(source) != controller || len(files) != 4 || len(kept) != 2 {
		t.Errorf("want an unchanged checkout and only the outputs, found %v, %v and\n%s", files, kept, source)
	}
}

func TestErrorsEndTheBenchmark(t *testing.T) {
	for want, spoil := range map[string]func(*options){
		"undefined: missing": func(o *options) { os.WriteFile(o.dir+"/n.go", []byte("package m\nvar _ = missing"), 0o600) },
		`found "warm"`:       func(o *options) { o.cases = []string{"warm"} },
		"only as the first":  func(o *options) { o.cases = []string{edited, cold} },
		"-name=value":        func(o *options) { o.args = splitArgs([]string{"-run", "X"}) },
		"-focus-package":     func(o *options) { o.focusPackage = "./other" },
		"copy outside":       func(o *options) { o.keep = o.dir + "/out" },
		"create the copy":    func(o *options) { os.Mkdir(o.keep+"/copy", 0o700) },
		"create empty caches": func(o *options) {
			o.cases = []string{cold}
			os.MkdirAll(o.keep+"/stock/cache", 0o700)
		},
	} {
		o := tinyModule(t, unchanged)
		spoil(&o)
		err := run(t.Context(), o, t.Output())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, found %v", want, err)
		}
	}
}

func TestEditReachesObjectCodeAndArchivesAreCounted(t *testing.T) {
	o := tinyModule(t)
	c := checkout{root: o.dir, dir: o.dir}
	s := side{folder: o.keep, temp: t.TempDir()}
	s.createCaches()
	if err := c.listPackages(t.Context(), o.args); err != nil {
		t.Fatal(err)
	}
	for edits := range 2 {
		cmd := exec.Command("go", "build", "-C", o.dir, "-gcflags=-S -dwarf=false", ".")
		cmd.Env = s.env()
		assembly, err := cmd.CombinedOutput()
		if err != nil || bytes.Count(assembly, []byte("CALL\truntime.gopanic")) != edits {
			t.Fatalf("want %d calls of panic, found %v\n%s", edits, err, assembly)
		}
		c.edit(c.tested[0])
	}
	for path, want := range map[string]int{"example.com/m": 2, "runtime": 0} {
		if got, err := countArchives(s.goCache(), path); got != want || err != nil {
			t.Errorf("%s: want %d archives, found %d, %v", path, want, got, err)
		}
	}
}

func TestWriteStaysInTheCopy(t *testing.T) {
	c := checkout{root: t.TempDir()}
	os.Symlink(t.TempDir(), c.root+"/link")
	if err := c.write(c.root+"/link/m.go", nil); err == nil {
		t.Error("want an error for a link out of the copy")
	}
}
