package racegate

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// specSources are the ordinary Go files of the packages that declare Ginkgo specs in such files. They count as test files.
type specSources struct {
	// before and after hold the texts of the base and of the working tree, by their paths from the suite's folder.
	before, after map[string][]byte
	// declares has the absolute path of each file, and says whether that file has specs itself.
	declares map[string]bool
}

// specSourcesOf looks among the folders that the suite in dir links.
func (c *change) specSourcesOf(dir string, linked []string) specSources {
	all := specSources{before: map[string][]byte{}, after: map[string][]byte{}, declares: map[string]bool{}}
	for _, folder := range slices.DeleteFunc(slices.Clone(linked), isVendored) {
		onBase := c.placeIn(c.base, folder)
		if folder == dir {
			onBase = cmp.Or(c.folderOnBase(dir), onBase)
		}
		before := textsOf(source.Package(onBase))
		after := textsOf(slices.DeleteFunc(source.Package(folder), c.base.Ignores))
		declares := map[string]bool{}
		for _, texts := range []map[string][]byte{before, after} {
			for name, text := range texts {
				file := filepath.Join(folder, name)
				declares[file] = declares[file] || specs.DeclaresSpecs(text)
			}
		}
		if !slices.Contains(slices.Collect(maps.Values(declares)), true) {
			continue
		}
		maps.Copy(all.declares, declares)
		for file := range declares {
			all.before[relative(dir, file)] = before[filepath.Base(file)]
			all.after[relative(dir, file)] = after[filepath.Base(file)]
		}
	}
	return all
}

// textsOf reads some files of one folder, and returns them by their names.
func textsOf(files []string) map[string][]byte {
	texts := map[string][]byte{}
	for _, file := range files {
		texts[filepath.Base(file)], _ = os.ReadFile(file) // the build reports a file that it cannot read
	}
	return texts
}

// compareWith compares the sources together with the test files of both revisions.
func (s specSources) compareWith(baseTests, headTests map[string][]byte) specs.TestEdits {
	maps.Copy(baseTests, s.before)
	maps.Copy(headTests, s.after)
	return specs.CompareTests(baseTests, headTests)
}

func (s specSources) has(file string) bool {
	_, isListed := s.declares[file]
	return isListed
}
