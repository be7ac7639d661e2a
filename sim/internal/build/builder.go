package build

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// A Builder builds the binaries of one checkout. It is not safe for concurrent use.
type Builder struct {
	Go    *gocmd.GoTool
	Cache *cache.BuildCache

	progress progress
	// patches lists those of Go, and then those of libraries. It is nil for stock Go.
	patches []*patch.Patch
	// found holds apiPackage and the packages that the patches of libraries are for, if the checkout's modules provide them. It is nil
	// before the first build.
	found map[string]*gocmd.ListedPackage
	// broken holds the optional patches that match but do not compile, and those of withheld.
	broken misfits
	// withheld holds the patches that EnvWithoutPatches names.
	withheld misfits
	// hasTriedOtherGo reports that the builder has changed the toolchain, or has failed to.
	hasTriedOtherGo bool
	// record is the file of the patchRecord that the last SuiteCommand has relied on.
	record string
}

// New returns a builder that applies all patches. messages receives warnings and the progress of slow builds, and may be nil.
func New(tool *gocmd.GoTool, messages io.Writer) (*Builder, error) {
	b, err := NewStock(tool, messages)
	if err != nil {
		return nil, err
	}
	b.patches = slices.Concat(goruntime.Patches, libraries.Patches)
	b.withheld, err = withheldPatches(os.Getenv(EnvWithoutPatches))
	if err != nil {
		return nil, err
	}
	b.broken = maps.Clone(b.withheld)
	leaveUnpatchableGo(b)
	if !goruntime.IsTested(tool.Version()) {
		b.progress.warnOnce(fmt.Sprintf("vmreplay has not been tested with %s, only with %s, so runs may not repeat: update vmreplay%s",
			tool.Version(), goruntime.TestedVersions, orSetToolchain(tool)))
	}
	if err := tool.AllowOverlayOfGoroot(b.Cache.Dir); err != nil {
		return nil, err
	}
	return b, nil
}

// NewStock returns a builder that applies no patch.
func NewStock(tool *gocmd.GoTool, messages io.Writer) (*Builder, error) {
	if goruntime.IsTooOld(tool.Version()) {
		return nil, fmt.Errorf("%s: expected %s or later, because virtual time needs testing/synctest, found %s: install a newer Go%s",
			tool.Dir, goruntime.OldestGo, tool.Version(), orSetToolchain(tool))
	}
	stored, err := cache.Open(tool.CacheDir)
	if err != nil {
		return nil, err
	}
	stored.Warnings = messages
	return &Builder{Go: tool, Cache: stored, progress: newProgress(messages, stored), broken: misfits{}}, nil
}

// Open returns New for the checkout that some options describe.
func Open(o gocmd.Options) (*Builder, error) {
	tool, err := gocmd.Open(o)
	if err != nil {
		return nil, err
	}
	return New(tool, o.Progress)
}

// IsPatched reports whether the builder applies the patches.
func (b *Builder) IsPatched() bool { return b.patches != nil }

// UseStockGo makes all further builds apply no patch.
func (b *Builder) UseStockGo() { b.patches = nil }

// A target is what differs between the binaries that a Builder builds.
type target struct {
	// namesFolders lets the compiler's flags select libraries by their folders, which is faster than by their import paths. The go
	// command matches no folder for a library that only tests import, and would compile that library again with other flags.
	namesFolders bool
	// packages are the arguments of the go command.
	packages []string
	// flags are build flags beside those of the checkout.
	flags []string
	// files holds the target's own files. The builder adds the patches to a copy.
	files *overlay
	// missing is where the binary records its missing capabilities.
	missing missingFile
	isSuite bool
	// runsOutside builds tests that run outside the simulation. vetFlag is the flag -vet of go test; without it, vet is off.
	runsOutside bool
	vetFlag     string
	// isOrdinary builds a main package as the user's go build would, so that both share Go's build cache.
	isOrdinary bool
	// imports holds the import paths of all packages of the binary. If it is nil, the builder lists them when it needs them.
	imports map[string]bool
	// debugFlags, if set, returns the flags of a build for a debugger, given all other flags.
	debugFlags func(flags []string) ([]string, error)
}

// compile builds a target into out. A patch that does not compile is left out, or is a *PatchError if it is required.
func (b *Builder) compile(t *target, out string) error {
	for {
		files, err := b.overlayFor(t)
		if err != nil {
			return err
		}
		buildErr := b.runCompiler(b.Go, t, files, out)
		if buildErr == nil || diskcache.IsFull(buildErr) || b.Go.IsCanceled() {
			return buildErr
		}
		if gocmd.IsDownloadFailure(buildErr) { // the search for a broken patch would compile all the other packages
			return NewCompileError(errors.New(files.restoreNames(buildErr.Error())))
		}
		broken, err := b.findBrokenPatches(t)
		if err != nil {
			return err
		}
		if len(broken) == 0 {
			return NewCompileError(errors.New(files.restoreNames(buildErr.Error())))
		}
		maps.Copy(b.broken, broken)
	}
}

// runCompiler runs the go command once, with a complete overlay.
func (b *Builder) runCompiler(tool *gocmd.GoTool, t *target, files *overlay, out string) error {
	flags, err := b.flagsFor(t, files)
	if err != nil {
		return err
	}
	flags = append(flags, tool.BuildFlags()...)
	flags = append(flags, t.flags...)
	if t.debugFlags != nil {
		debug, err := t.debugFlags(flags)
		if err != nil {
			return err
		}
		flags = append(flags, debug...)
	}
	command := []string{"test", "-c", cmp.Or(t.vetFlag, vetOff), "-json=false"}
	if t.isOrdinary {
		command = []string{"build", "-buildvcs=false"}
	}
	counting, stop := b.progress.countPackages(tool, flags, t.packages, out != os.DevNull)
	defer stop()
	_, err = tool.Run(slices.Concat(command, []string{"-o=" + out}, flags, counting, t.packages)...)
	return err
}

// flagsFor returns the flags that vmreplay adds to those of the checkout and of the target.
func (b *Builder) flagsFor(t *target, files *overlay) ([]string, error) {
	overlayFlag, err := files.flag()
	if err != nil {
		return nil, err
	}
	if t.vetFlag != "" {
		if err := makeAliasFolders(files, aliasFolder(b)); err != nil {
			return nil, err
		}
	}
	flags := append([]string{overlayFlag}, b.Go.LinkerFlags()...)
	if t.isOrdinary {
		return flags, nil
	}
	return append(flags, b.Go.CompilerFlags(t.moduleDirs(files, b.found))...), nil
}

// cachedBinary returns the binary for a key, and whether create had to make it. source and variant describe it to the user.
func (b *Builder) cachedBinary(key, source, variant string, create func(out string) error) (binary string, made bool, err error) {
	done := b.progress.announceBuild(source, variant)
	binary, made, err = b.Cache.Binary(key, create)
	done(made)
	return binary, made, err
}
