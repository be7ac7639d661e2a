package build

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A patchRecord says that a suite has been built with certain versions of Go and of the libraries.
type patchRecord struct {
	// Broken holds the patches that did not compile, by their indexes in Builder.patches.
	Broken map[int]Misfit
	// Compiled holds the files of some patched packages in Go's build cache. The record is void without one of them.
	Compiled []string
}

// recordPath returns the file of the patchRecord for a target. Its key covers all that decides whether a patch compiles.
func (b *Builder) recordPath(t *target) (string, error) {
	files := b.Go.ModuleFiles()
	var needed []string
	for _, p := range b.patchesFor(t) {
		if p.IsOfGo() || !t.needs(p) {
			continue
		}
		needed = append(needed, p.Name, b.versionOf(p))
		if _, isDownloaded := b.Go.InModuleCache(b.rootOf(p)); isDownloaded {
			continue
		}
		for _, importPath := range p.ChangedPackages() { // the user may edit a local or vendored library
			for _, file := range source.Package(b.rootOf(p) + strings.TrimPrefix(importPath, p.Module)) {
				files[importPath+"/"+filepath.Base(file)] = file
			}
		}
	}
	digest, err := b.Go.Digest(needed, files)
	key := b.key(append([]string{digest, b.Go.BuildCache(), t.vetFlag, strconv.FormatBool(t.runsOutside)}, t.flags...)...)
	return b.Cache.Path(key + ".patches"), err
}

// loadRecord sets b.broken from a record. It fails if there is none.
func (b *Builder) loadRecord(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var record patchRecord
	if err := json.Unmarshal(text, &record); err != nil {
		return err
	}
	for _, file := range record.Compiled {
		if _, err := os.Stat(file); err != nil {
			return err
		}
	}
	for i, p := range b.patches {
		if misfit, isBroken := record.Broken[i]; isBroken {
			b.broken[p] = misfit
		}
	}
	return cache.WriteFile(path, text) // this records the use
}

func (b *Builder) saveRecord(t *target, path string) error {
	compiled, err := compiledFiles(b, t)
	if err != nil {
		return err
	}
	record := patchRecord{Broken: map[int]Misfit{}, Compiled: compiled}
	for p, misfit := range b.broken {
		record.Broken[slices.Index(b.patches, p)] = misfit
	}
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return cache.WriteFile(path, text)
}

// compiledFiles returns the files in Go's build cache of the runtime and of the patched libraries of a built target.
func compiledFiles(b *Builder, t *target) (compiled []string, _ error) {
	files, err := b.overlayFor(t)
	if err != nil {
		return nil, err
	}
	flags, err := b.flagsFor(t, files)
	if err != nil {
		return nil, err
	}
	wanted := []string{"runtime"}
	for _, p := range b.patchesFor(t) {
		if t.imports[p.ImportPath()] {
			wanted = append(wanted, p.ImportPath())
		}
	}
	named := wanted
	ofUser := slices.Concat(b.Go.UserFlags(), t.flags)
	if gocmd.HasFlag(ofUser, "-gcflags") || gocmd.HasFlag(ofUser, "-asmflags") { // without a pattern, they apply to the named packages
		named = append([]string{"-deps", "-test"}, t.packages...)
	}
	listed, err := b.Go.List(slices.Concat([]string{"-e", "-export", "-json=ImportPath,Export"}, flags, t.flags, []string{"-cover=false"}, named)...)
	for i := range listed {
		if listed[i].Export != "" && slices.Contains(wanted, listed[i].ImportPath) {
			compiled = append(compiled, listed[i].Export)
		}
	}
	return compiled, err
}

// DistrustRecord makes the next SuiteCommand find out again which patches compile. It is for a command that has failed to
// build, because the user's code may have come to need a name that a replaced package lacks.
func (b *Builder) DistrustRecord() {
	_ = os.Remove(b.record) // there may be none
}
