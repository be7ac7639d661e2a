package tree

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// suiteEntry is the extra lockstep file of a test suite. It exports the functions of lockstep's suite.go, and makes the
// runtime initialize only the standard library before them. FOLDERS stands for the top folders of that library.
const suiteEntry = `package lockstep

import (
	"internal/synctest"
	"strings"
	_ "unsafe"
)

func ServeSuite(programs map[string]Program) error { return serveSuite(synctest.Run, programs) }

var EnterSuite, ReportProgress, ReportRecoveredPanics, TakeBlocks = enterSuite, reportProgress, reportRecoveredPanics, takeBlocks

//go:linkname initsLateHook runtime.vmreplayInitsLate
var initsLateHook = initsLate

func initsLate(pkg string) bool {
	top, _, _ := strings.Cut(pkg, "/")
	return !strings.Contains(" FOLDERS ", " "+top+" ")
}
`

// libraryFolder is the folder of the standard library in which a test suite gets vmreplay's packages.
const libraryFolder = "vmreplay"

// GoTest returns a go test command that builds envtest suites for the simulation. The caller appends the packages and the
// other flags, and calls done when the command has ended. library holds the files of the packages that the standard library
// gains beside vmreplay/lockstep, by their paths below vmreplay. envtest imports vmreplay/guest.
//
// Deprecated: Only vmreplay itself is meant to use this name.
func GoTest(t Tree, library map[string][]byte) (_ *exec.Cmd, done func(), _ error) {
	b, err := suiteBuilder(&t, slices.Concat(dependencyEdits, suiteEdits))
	if err != nil {
		return nil, nil, err
	}
	held, err := b.cache.holdBuildFiles()
	if err != nil {
		return nil, nil, err
	}
	b.cache.building = true
	dir, err := os.MkdirTemp("", "vmreplay-library")
	done = func() {
		held.Close()
		os.RemoveAll(dir)
	}
	overlay := filepath.Join(dir, "overlay.json")
	if err == nil {
		err = cmp.Or(b.writeSuiteOverlay(overlay, library, map[string]string{}), b.checkEnvtest())
	}
	if err != nil {
		done()
		return nil, nil, err
	}
	// go vet cannot read packages that exist only in an overlay.
	return t.goCommand(t.context(), slices.Concat([]string{"test", "-overlay=" + overlay, "-vet=off"}, t.leanFlags(), t.buildFlags())...), done, nil
}

func suiteBuilder(t *Tree, edits []dependencyEdit) (*builder, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	env, err := t.environment()
	if err != nil {
		return nil, err
	}
	if _, err := patchedRuntime(env["GOROOT"]); err != nil {
		return nil, fmt.Errorf("a suite needs the patched Go runtime: install a supported Go, or set GOTOOLCHAIN=%s to download one: %w", suggestedGo, err)
	}
	stored, err := openCache("")
	if err != nil {
		return nil, err
	}
	stored.progress = t.Progress
	s := &Subject{builder: &builder{tree: t, cache: stored, edits: edits}}
	return s.builder, s.patchRuntime(env)
}

// writeSuiteOverlay writes the overlay file, and the library's files beside it. It adds to replace.
func (b *builder) writeSuiteOverlay(overlay string, library map[string][]byte, replace map[string]string) error {
	src := filepath.Join(cmp.Or(b.tree.goroot, b.env["GOROOT"]), "src")
	files, err := suiteLockstep(src)
	if err != nil {
		return err
	}
	maps.Copy(files, library)
	// Go 1.25 finds a package that exists only in the overlay through its index, which skips files that have just changed.
	old := time.Now().Add(-time.Minute)
	for name, text := range files {
		file := filepath.Join(filepath.Dir(overlay), strings.ReplaceAll(name, "/", "-"))
		if err := cmp.Or(os.WriteFile(file, text, 0o600), os.Chtimes(file, old, old)); err != nil {
			return err
		}
		replace[filepath.Join(src, libraryFolder, name)] = file
	}
	for path, text := range b.runtimeFiles {
		if replace[path], err = b.cache.file(filepath.Base(path), text); err != nil {
			return err
		}
	}
	if err := b.editDependencies(replace); err != nil {
		return err
	}
	return os.WriteFile(overlay, overlayJSON(replace), 0o600)
}

// checkEnvtest fails if the overlay lacks an edit without which a suite would use real servers.
func (b *builder) checkEnvtest() error {
	for _, e := range []dependencyEdit{serversEdit, environmentEdit} {
		found := b.editedPackages[e.packagePath()]
		if text, _ := os.ReadFile(filepath.Join(found.dir, filepath.Base(e.file))); e.filesFor(string(text)) == nil || slices.Contains(b.unedited, e.packagePath()) {
			return fmt.Errorf("expected envtest as in %s 0.19 to 0.25, found another %s in version %s: use one of those versions, or list the package under realEnvtest in vmreplay.yaml", e.module, e.file, found.version)
		}
	}
	return nil
}

// suiteLockstep returns lockstep's files for the standard library in src.
func suiteLockstep(src string) (map[string][]byte, error) {
	files, err := lockstepFiles()
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(src)
	folders := []string{libraryFolder}
	for _, e := range entries {
		if e.IsDir() {
			folders = append(folders, e.Name())
		}
	}
	files["lockstep/suite_entry.go"] = []byte(strings.Replace(suiteEntry, "FOLDERS", strings.Join(folders, " "), 1))
	return files, err
}
