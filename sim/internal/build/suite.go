package build

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
)

// suiteEntry is the extra file of package bubble in a test suite. It makes the runtime initialize only the standard library
// before the run begins. FOLDERS stands for the top folders of that library.
const suiteEntry = `package bubble

import (
	"strings"
	_ "unsafe"
)

//go:linkname initsLateHook runtime.vmreplayInitsLate
var initsLateHook = initsLate

func initsLate(pkg string) bool {
	top, _, _ := strings.Cut(pkg, "/")
	return !strings.Contains(" FOLDERS ", " "+top+" ")
}
`

// testBinaryImport links the simulation into every test binary. It joins the package testdeps, which only the generated main
// package of a test imports, so no other package is compiled again because of it.
const (
	testBinaryImportFile = "testing/internal/testdeps/vmreplay.go"
	testBinaryImport     = "package testdeps\n\nimport _ \"vmreplay/testbinary\"\n"
)

const vetOff = "-vet=off"

// SuiteTests describes the test binaries of some packages. If the library has the package testbinary, each of them links it.
type SuiteTests struct {
	// Packages are arguments of go test.
	Packages []string
	// Flags are build flags beside those of the checkout, such as -cover.
	Flags []string
	// Library holds the files of the packages that the standard library gains beside the agent, by their paths
	// below vmreplay. In the standard library, no go.mod or vendor folder has to name them.
	Library map[string][]byte
	// Files replaces files by their absolute paths. A nil content removes a file.
	Files map[string][]byte
	// Imports holds the import paths of all packages of the binaries, if the caller knows them.
	Imports map[string]bool
	// CodeLinksClientset reports that one of the packages depends on client-go's clientset even without its tests.
	CodeLinksClientset bool
	// RunsOutside builds tests that run outside the simulation, from the same compiled packages as far as possible.
	RunsOutside bool
	// VetFlag is the flag -vet of go test. Without it, vet is off.
	VetFlag string
	// Title names a slow build for the user.
	Title string
	// Debug, if set, builds for a debugger.
	Debug *SuiteDebug
}

// Suite builds test binaries into out, which is a file or, for several packages, a folder.
func (b *Builder) Suite(s SuiteTests, out string) error {
	end, err := b.Cache.BeginBuild()
	if err != nil {
		return err
	}
	defer end()
	return b.withPatchableGo(func() error {
		t, err := b.suiteTarget(s)
		if err != nil {
			return err
		}
		return b.compileSuite(t, s.Title, out)
	})
}

func (b *Builder) compileSuite(t *target, title, out string) error {
	cancel := b.progress.announceIfSlow(title) // without a duration, which depends on what other builds have compiled
	defer cancel()
	return b.compile(t, out)
}

// SuiteCommand returns a go test command that builds as Suite does. The caller appends s.Flags, the packages and its other
// arguments, runs the command, and then calls done.
//
// Such a command prints the compiler's errors and runs tests, so it cannot be repeated without a patch. SuiteCommand
// therefore first builds s.Packages into out, unless Go's build cache has these libraries with the patches that compile.
func (b *Builder) SuiteCommand(s SuiteTests, out string) (_ *exec.Cmd, done func(), _ error) {
	end, err := b.Cache.BeginBuild()
	if err != nil {
		return nil, nil, err
	}
	var flags []string
	findFlags := func() (err error) {
		flags, err = b.suiteFlags(s, out)
		return err
	}
	if s.RunsOutside { // such tests can do with the selected Go, unpatched
		err = findFlags()
	} else {
		err = b.withPatchableGo(findFlags)
	}
	if err != nil {
		end()
		return nil, nil, err
	}
	flags = append(flags, b.Go.BuildFlags()...)
	args := append([]string{"test", cmp.Or(s.VetFlag, vetOff)}, flags...)
	if len(s.Packages) == 0 {
		return b.Go.Command(args...), end, nil
	}
	counting, stop := b.progress.duringTests().countPackages(b.Go, slices.Concat(flags, s.Flags), s.Packages, true)
	return b.Go.Command(append(args, counting...)...), func() {
		stop()
		end()
	}, nil
}

func (b *Builder) suiteFlags(s SuiteTests, out string) ([]string, error) {
	t, err := b.suiteTarget(s)
	if err != nil {
		return nil, err
	}
	if t.runsOutside && coversPatches(b, t) {
		return nil, errCoversPatches
	}
	if len(t.packages) > 0 {
		if err := b.learnBrokenPatches(t, s.Title, out); err != nil {
			return nil, err
		}
	}
	files, err := b.overlayFor(t)
	if err != nil {
		return nil, err
	}
	return b.flagsFor(t, files)
}

// learnBrokenPatches sets b.broken from a record, or else from a build.
func (b *Builder) learnBrokenPatches(t *target, title, out string) error {
	record, err := b.recordPath(t)
	if err != nil {
		return err
	}
	b.record = record
	err = b.loadRecord(record)
	if err == nil {
		return nil
	}
	unlock, err := lockFirstBuild(b)
	if err != nil {
		return err
	}
	defer unlock()
	err = b.loadRecord(record)
	if err == nil { // another process was first
		return nil
	}
	err = b.compileSuite(t, title, out)
	if _, isUsers := errors.AsType[*CompileError](err); isUsers {
		return nil // go test reports it in its own format, and runs the other packages
	}
	if err != nil {
		return err
	}
	return b.saveRecord(t, record)
}

func (b *Builder) suiteTarget(s SuiteTests) (*target, error) {
	src := filepath.Join(b.Go.Goroot(), "src")
	library, err := suiteAgent(src)
	if err != nil {
		return nil, err
	}
	maps.Copy(library, s.Library)
	t := &target{
		packages:     s.Packages,
		flags:        s.Flags,
		files:        b.newOverlay(),
		missing:      missingInCopy(filepath.Join(src, copies.Standard, "agent/self")),
		isSuite:      true,
		imports:      s.Imports,
		runsOutside:  s.RunsOutside,
		namesFolders: s.CodeLinksClientset,
		vetFlag:      s.VetFlag,
	}
	for name, text := range library {
		t.files.put(filepath.Join(src, copies.Standard, name), text, copies.InStandardLibrary(name))
	}
	if hasGuest(library) {
		t.files.put(filepath.Join(src, testBinaryImportFile), []byte(testBinaryImport), testBinaryImportFile)
	}
	for path, text := range s.Files {
		t.files.putOrRemove(path, text, path)
	}
	if s.Debug != nil {
		t.debugFlags = func(flags []string) ([]string, error) { return b.suiteDebugFlags(s.Debug, flags) }
	}
	return t, nil
}

func hasGuest(library map[string][]byte) bool {
	for name := range library {
		if filepath.Dir(name) == "testbinary" {
			return true
		}
	}
	return false
}

// suiteAgent returns the agent's files for the standard library in src.
func suiteAgent(src string) (map[string][]byte, error) {
	files, err := copies.ForStandardLibrary(copies.Agent + "/bubble")
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(src)
	folders := []string{copies.Standard}
	for _, e := range entries {
		if e.IsDir() {
			folders = append(folders, e.Name())
		}
	}
	files["agent/bubble/suite_entry.go"] = []byte(strings.Replace(suiteEntry, "FOLDERS", strings.Join(folders, " "), 1))
	return files, err
}
