package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// An overlay adds files to a build; see "go help build".
type overlay struct {
	root, dir string
	Replace   map[string]string
}

// newOverlay returns an overlay that only removes some files, whose names are relative to root.
func newOverlay(root, dir string, hidden []string) (o *overlay, err error) {
	o = &overlay{Replace: map[string]string{}}
	if o.root, err = filepath.Abs(root); err != nil {
		return nil, err
	}
	for _, name := range hidden {
		o.Replace[filepath.Join(o.root, name)] = ""
	}
	if o.dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	return o, os.MkdirAll(o.dir, 0o777)
}

// add adds a file, whose name is relative to the root of the module.
func (o *overlay) add(name, text string) error {
	stored := filepath.Join(o.dir, name+".txt") // other tools must not take the copy for a source file
	o.Replace[filepath.Join(o.root, name)] = stored
	if err := os.MkdirAll(filepath.Dir(stored), 0o777); err != nil {
		return err
	}
	return os.WriteFile(stored, []byte(text), 0o666)
}

func (o *overlay) save() (string, error) {
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	file := filepath.Join(o.dir, "overlay.json")
	return file, os.WriteFile(file, text, 0o666)
}

// addBundle adds the test files of the members, and the file of the host that calls their tests.
func (o *overlay) addBundle(host string, members []*member) error {
	var imports, functions, others strings.Builder
	var tests []string
	aliases := map[string]string{}
	for _, m := range members {
		fmt.Fprintf(&functions, "\nfunc Test_%s(t *testing.T) {\n\tenter(t, %q)\n", strings.ReplaceAll(m.folder, "/", "_"), m.folder)
		for _, f := range m.files {
			folder := m.folder
			if f.external {
				folder = m.externalFolder()
			}
			if err := o.addTestFile(folder, m.ImportPath, f); err != nil {
				return err
			}
			if len(f.tests)+len(f.fuzzTargets)+len(f.examples) == 0 { // the file may still import a package for its effect
				fmt.Fprintf(&imports, "\t_ %q\n", path.Join(m.Module.Path, folder))
			} else if aliases[folder] == "" {
				aliases[folder] = fmt.Sprintf("p%d", len(aliases))
				fmt.Fprintf(&imports, "\t%s %q\n", aliases[folder], path.Join(m.Module.Path, folder))
			}
			tests = append(tests, f.tests...)
			for _, test := range f.tests {
				fmt.Fprintf(&functions, "\tt.Run(%q, %s.%[1]s)\n", test, aliases[folder])
			}
			others.WriteString(fuzzTargetsAndExamples(f, m.folder, aliases[folder]))
		}
		functions.WriteString("}\n")
	}
	toRoot := strings.Repeat("../", strings.Count(host, "/")+1)
	return o.add(path.Join(host, "bundle_test.go"), fmt.Sprintf(hostFile, path.Base(host), &imports, toRoot, tests, functions.String()+others.String()))
}

// fuzzTargetsAndExamples returns the functions of a host that call those of a file, whose package is imported as alias. A
// fuzz target keeps its name, which is that of the folder with its corpus.
func fuzzTargetsAndExamples(f *testFile, folder, alias string) string {
	var text strings.Builder
	for _, name := range f.fuzzTargets {
		fmt.Fprintf(&text, "\nfunc %s(f *testing.F) {\n\tenter(f, %q)\n\t%s.%[1]s(f)\n}\n", name, folder, alias)
	}
	for _, e := range f.examples {
		heading := "Output:"
		if e.Unordered {
			heading = "Unordered output:"
		}
		fmt.Fprintf(&text, "\nfunc Example_%s_%s() {\n\t%s.Example%[2]s()\n\t// %[4]s\n}\n",
			strings.ReplaceAll(folder, "/", "_"), e.Name, alias, strings.ReplaceAll(heading+"\n"+e.Output, "\n", "\n\t// "))
	}
	return text.String()
}

// hostFile does not use t.Chdir, which forbids parallel subtests. A test may start os.Args[0] with -test.run for another
// test of its package. That process learns the package from the environment, and stays in its folder.
//
// TestMain removes the alternatives of -skip that name a test of another binary, such as ^Test_/^TestInit$/^again$.
// Package testing compiles every alternative again for each of the thousands of subtests.
const hostFile = `package %s_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

%s)

var root, _ = filepath.Abs(%q)

var tests = %#v

var startedBy = os.Getenv("TESTBUNDLE_MEMBER")

func TestMain(m *testing.M) {
	if flag.Parse(); startedBy != "" {
		flag.Set("test.run", "^"+startedBy+"$/"+flag.Lookup("test.run").Value.String())
	}
	if skip := flag.Lookup("test.skip").Value.String(); !strings.ContainsAny(skip, "([") {
		flag.Set("test.skip", strings.Join(slices.DeleteFunc(strings.Split(skip, "|"), isForeign), "|"))
	}
	m.Run()
}

func isForeign(pattern string) bool {
	name, _, isExact := strings.Cut(strings.TrimPrefix(pattern, "^Test_/"), "$")
	isTest := strings.HasPrefix(name, "^Test") && !strings.HasPrefix(name, "^Test_") // Test_ stands for a package
	return isExact && isTest && regexp.QuoteMeta(name[1:]) == name[1:] && !slices.Contains(tests, name[1:])
}

func enter(t testing.TB, folder string) {
	if startedBy != "" {
		return
	}
	os.Setenv("TESTBUNDLE_MEMBER", t.Name())
	dir := filepath.Join(root, folder)
	if err := os.Chdir(dir); err != nil {
		t.Fatal(err)
	}
	os.Setenv("PWD", dir)
}
%s`

// addTestFile adds a test file to a folder as an ordinary source file. Messages and stack traces still name the original
// file, as they would with -trimpath. The file's flags keep their defaults, because two packages may both have a flag
// such as -update.
func (o *overlay) addTestFile(folder, importPath string, f *testFile) error {
	text := string(f.text)
	for _, offset := range slices.Backward(f.flagCalls) {
		text = text[:offset] + "new(flag.FlagSet)" + text[offset+len("flag"):]
	}
	return o.add(path.Join(folder, strings.TrimSuffix(f.name, ".go")+".bundled.go"), "//line "+path.Join(importPath, f.name)+":1\n"+text)
}
