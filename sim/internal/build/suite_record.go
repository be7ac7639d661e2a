package build

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A patchRecord says that a suite has been built with certain versions of Go and of the libraries. It holds the patches
// that did not compile, by their indexes in Builder.patches.
type patchRecord map[int]Misfit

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
	key := b.key(append([]string{digest}, t.flags...)...)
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
	for i, p := range b.patches {
		if misfit, isBroken := record[i]; isBroken {
			b.broken[p] = misfit
		}
	}
	return cache.WriteFile(path, text) // this records the use
}

func (b *Builder) saveRecord(path string) error {
	record := patchRecord{}
	for p, misfit := range b.broken {
		record[slices.Index(b.patches, p)] = misfit
	}
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return cache.WriteFile(path, text)
}

// DistrustRecord makes the next SuiteCommand find out again which patches compile. It is for a command that has failed to
// build, because the user's code may have come to need a name that a replaced package lacks.
func (b *Builder) DistrustRecord() {
	_ = os.Remove(b.record) // there may be none
}
