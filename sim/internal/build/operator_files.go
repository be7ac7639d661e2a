package build

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/build/tripwire"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// An operatorTarget is the target of an OperatorBuild.
type operatorTarget struct {
	target
	// own is the package into which the binding is compiled.
	own *gocmd.ListedPackage
	// changedSignatures names the fakes that seem not to fit. It explains a failed build.
	changedSignatures []error
	// unparsed has the error of each file that is not instrumented because it does not parse.
	unparsed []error
}

// changedOverlay returns an overlay with only the user's changes.
func (o *OperatorBuild) changedOverlay(changes ChangedFiles) *overlay {
	files := o.Builder.newOverlay()
	for name, text := range changes {
		if !source.IsTest(name) {
			files.putOrRemove(filepath.Join(o.Builder.Go.Dir, name), text, name+" (patched)")
		}
	}
	return files
}

// newTarget returns the checkout with the user's changes and fakes, the binding and the injected packages.
func (o *OperatorBuild) newTarget(changes ChangedFiles, wires tripwire.Wiring, isInstrumented bool) (*operatorTarget, error) {
	own, err := o.ownPackage()
	if err != nil {
		return nil, err
	}
	t := &operatorTarget{target: target{packages: []string{"."}, files: o.changedOverlay(changes)}, own: own}
	if err := t.hideTests(); err != nil {
		return nil, err
	}
	if err := o.addBinding(t); err != nil {
		return nil, err
	}
	sources, err := o.sources()
	if err != nil {
		return nil, err
	}
	if isInstrumented {
		if err := t.instrument(sources, wires); err != nil {
			return nil, err
		}
	}
	if err := t.addFakes(sources); err != nil {
		return nil, err
	}
	if o.forDebugger {
		t.debugFlags = func(flags []string) ([]string, error) { return o.debugFlags(t, changes, flags) }
	}
	if err := o.addInjected(t); err != nil {
		return nil, err
	}
	in, _ := o.inputsWith(changes) // the compiler explains this error better
	t.imports = in.packages
	t.dropPackagingTags(o.Builder.Go.Flags, in.paths)
	return t, nil
}

// hideTests removes the package's own tests from the build. Otherwise their TestMain and variable initializers would run,
// and their imports would be compiled.
func (t *operatorTarget) hideTests() error {
	entries, err := os.ReadDir(t.own.Dir)
	for _, entry := range entries {
		if source.IsTest(entry.Name()) {
			t.files.remove(filepath.Join(t.own.Dir, entry.Name()))
		}
	}
	return err
}

func (o *OperatorBuild) addBinding(t *operatorTarget) error {
	bound := o.binding
	if bound.Package != t.own.Name && bound.Package != t.own.Name+"_test" {
		return fmt.Errorf("%s: expected package %s or %[2]s_test, as in %s, found package %s", bound.Path, t.own.Name, o.Builder.Go.Package, bound.Package)
	}
	path := filepath.Join(t.own.Dir, bound.FileName())
	if _, err := os.Stat(path); err == nil {
		return fmt.Errorf("%s already exists, and vmreplay needs that name to compile the binding file into the package: rename %s", path, bound.Path)
	}
	t.files.put(path, binding.RewriteImports(bound.Text, t.own.Module.Path), bound.Path)
	if len(o.handlers) > 0 {
		const name = binding.InjectedPrefix + "linked_handlers_test.go"
		t.files.put(filepath.Join(t.own.Dir, name), bound.HandlerImports(o.handlers, t.own.Module.Path), name)
	}
	return nil
}

// addInjected adds the packages of vmreplay, with import paths below that of the checkout's module.
//
// The agent takes seconds to compile, and Go's build cache knows a package by its folder. So it becomes a module with a fixed
// folder if that is possible, and all checkouts of the operator share it. A debugger needs it among the own packages.
func (o *OperatorBuild) addInjected(t *operatorTarget) error {
	module := t.own.Module
	lockstepDir := filepath.Join(module.Dir, binding.LockstepFolder)
	if shared := binding.ImportIn(module.Path, "lockstep"); o.Builder.canAddModule(shared) && !o.forDebugger {
		dir, err := o.Builder.addModule(t.files, shared)
		if err != nil {
			return err
		}
		lockstepDir = dir
	}
	pathOf := func(name string) string {
		if within, isShared := strings.CutPrefix(binding.InjectedPath(name), binding.LockstepFolder+"/"); isShared {
			return filepath.Join(lockstepDir, within)
		}
		return filepath.Join(module.Dir, binding.InjectedPath(name))
	}
	t.missing = missingInCopy(pathOf("agent/self"))
	for name, text := range o.injected {
		t.files.put(pathOf(name), binding.RewriteImports(text, module.Path), binding.InjectedPath(name))
	}
	return nil
}

// instrument replaces the module's files, which the user's patches may have changed, with instrumented copies.
func (t *operatorTarget) instrument(sources []gocmd.ModuleSource, wires tripwire.Wiring) error {
	if len(wires) > 0 {
		const name = tripwire.PackageName + "/trip.go"
		t.files.put(filepath.Join(t.own.Module.Dir, name), []byte(tripwire.PackageSource), name)
	}
	for _, file := range sources {
		text, err := t.files.read(file.Path)
		if errors.Is(err, fs.ErrNotExist) { // a patch has deleted it
			continue
		}
		if err != nil {
			return err
		}
		name := t.nameInModule(file.Path)
		module := t.own.Module.Path
		more := instrument.Insertions{Statements: wires.Statements(file.Path), Import: module + "/" + tripwire.PackageName, After: binding.ImportIn(module, "lockstep")}
		traced, err := instrument.TracedWith(text, name, binding.ImportIn(module, "agent/tracing"), more)
		if err != nil { // only the compiler knows whether this is a mistake
			t.unparsed = append(t.unparsed, err)
		}
		t.files.put(file.Path, traced, cmp.Or(t.files.nameOf(file.Path), name))
	}
	return nil
}

func (t *operatorTarget) nameInModule(path string) string {
	if name, err := filepath.Rel(t.own.Module.Dir, path); err == nil {
		return filepath.ToSlash(name)
	}
	return path
}
