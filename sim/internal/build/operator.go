package build

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/tripwire"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// An OperatorBuild builds the binaries in which a binding, or the binding of a main function, serves runs.
type OperatorBuild struct {
	Builder     *Builder
	binding     *binding.BindingFile
	handlers    []binding.HandlerFile
	forDebugger bool
	// injected is the result of BindingFile.InjectedFiles.
	injected map[string][]byte

	// These functions describe the unchanged checkout, and run the go command once.
	ownPackage func() (*gocmd.ListedPackage, error)
	sources    func() ([]gocmd.ModuleSource, error)
	inputs     func() (inputs, error)
	comparer   func() (*tripwire.Comparer, error)
}

// ChangedFiles holds the files that the user's patches change, by their paths relative to the checkout. A deleted file is nil.
type ChangedFiles map[string][]byte

// Operator returns the build of the builder's package with a binding. For a debugger, the checkout's own packages are
// compiled without optimization, with debug information and with absolute paths.
func (b *Builder) Operator(bound *binding.BindingFile, handlers []binding.HandlerFile, forDebugger bool) (*OperatorBuild, error) {
	goMod, _ := os.ReadFile(b.Go.ModuleFiles()["go.mod"]) // the build reports a missing module
	injected, err := bound.InjectedFiles(goMod, handlers)
	if err != nil {
		return nil, err
	}
	o := &OperatorBuild{Builder: b, binding: bound, handlers: handlers, forDebugger: forDebugger, injected: injected}
	o.ownPackage = sync.OnceValues(b.Go.OwnPackage)
	o.sources = sync.OnceValues(b.Go.Sources)
	o.inputs = sync.OnceValues(func() (inputs, error) { return o.listInputs() })
	o.comparer = sync.OnceValues(o.newComparer)
	return o, nil
}

// Binary returns the binary with some files changed and with some wires, and whether it had to be built. variant describes
// the changes to the user.
func (o *OperatorBuild) Binary(changes ChangedFiles, wires tripwire.Wiring, variant string) (binary string, made bool, err error) {
	err = o.Builder.withPatchableGo(func() (err error) {
		binary, made, err = o.binaryWithSelectedGo(changes, wires, variant)
		return err
	})
	return binary, made, err
}

func (o *OperatorBuild) binaryWithSelectedGo(changes ChangedFiles, wires tripwire.Wiring, variant string) (binary string, made bool, err error) {
	key, unlisted := o.Key(changes)
	key = o.keyWithWires(key, wires)
	if unlisted != nil {
		key = "unlisted"
	}
	dir := o.Builder.Go.PackageDir()
	if files := revision.CopyContaining(dir); files != nil {
		dir = files.Origin(dir)
		variant = " at " + files.Revision.Label() + variant
	}
	return o.Builder.cachedBinary(key, dir, variant, func(out string) error {
		// Without a key nothing is cached. The build's own error is preferred, because it names the binding and the patches.
		err := o.create(changes, wires, out)
		return cmp.Or(err, unlisted)
	})
}

func (o *OperatorBuild) create(changes ChangedFiles, wires tripwire.Wiring, out string) error {
	instrumented, err := o.newTarget(changes, wires, true)
	if err != nil {
		return err
	}
	isBuilt := o.compileAtOrigin(&instrumented.target, changes, out)
	if !isBuilt {
		err = o.Builder.compile(&instrumented.target, out)
	}
	if _, isUsers := errors.AsType[*CompileError](err); isUsers {
		plainErr := o.plainError(changes)
		return cmp.Or(plainErr, err)
	}
	if err != nil {
		return err
	}
	for _, unparsed := range instrumented.unparsed {
		o.Builder.progress.warnOnce("vmreplay cannot parse a file that Go has compiled, so runs do not record its code: " + unparsed.Error())
	}
	return nil
}

// plainError returns the error of a build without instrumentation, whose messages have the columns of the source.
func (o *OperatorBuild) plainError(changes ChangedFiles) error {
	plain, err := o.newTarget(changes, nil, false)
	if err != nil {
		return err
	}
	files, err := o.Builder.overlayFor(&plain.target)
	if err != nil {
		return err
	}
	err = o.Builder.runCompiler(o.Builder.Go, &plain.target, files, os.DevNull)
	if err == nil || diskcache.IsFull(err) {
		return err
	}
	messages := errors.New(files.restoreNames(err.Error()))
	return NewCompileError(errors.Join(append(plain.changedSignatures, messages)...))
}

// OrdinaryBinary returns the main package as go build makes it: with stock Go, and with nothing of vmreplay.
func (o *OperatorBuild) OrdinaryBinary(changes ChangedFiles) (string, error) {
	key, err := o.Key(changes)
	if err != nil {
		return "", err
	}
	binary, _, err := o.Builder.cachedBinary(key+"-ordinary", o.Builder.Go.PackageDir()+" with the ordinary Go runtime", "", func(out string) error {
		return o.Builder.compile(&target{packages: []string{"."}, files: o.changedOverlay(changes), isOrdinary: true}, out)
	})
	return binary, err
}

// Key hashes all inputs of the binary with some files changed, so equal keys give equal binaries. With an error, the key
// lacks the files of the checkout.
func (o *OperatorBuild) Key(changes ChangedFiles) (string, error) {
	in, err := o.inputsWith(changes)
	if err == nil {
		changes = o.withoutUnread(changes, in)
	}
	parts := []string{o.bindingDigest(), in.digest, filesDigest(changes)}
	if o.forDebugger { // the binary holds these paths
		parts = append(parts, o.Builder.Go.Dir, o.binding.Path)
	}
	if o.needsItsFolder() {
		parts = append(parts, o.Builder.Go.Dir)
	}
	return o.Builder.key(parts...), err
}

// Fingerprint hashes the source code, the build tags, the Go version, the platform and some more files. Unlike Key, it is
// the same on every machine.
func (o *OperatorBuild) Fingerprint(more map[string][]byte) (string, error) {
	in, err := o.inputs()
	if err != nil {
		return "", NewCompileError(err)
	}
	return o.Builder.digest(o.Builder.Go.PortableEnv(), o.bindingDigest(), in.digest, filesDigest(more)), nil
}

func (o *OperatorBuild) bindingDigest() string {
	files := maps.Clone(o.injected)
	files[o.binding.FileName()] = o.binding.Text
	return filesDigest(files)
}
