package scenariofiles

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// AddFindingFile stores a file of a finding that has no scenario, and so no FindingRecord. It returns the file's path.
func AddFindingFile(repository, id, name string, content []byte) (string, error) {
	dir, err := findingFolder(repository, id)
	if err != nil {
		return "", err
	}
	if err := makeFolder(dir); err != nil {
		return "", err
	}
	path := filepath.Join(dir, name)
	return path, cmp.Or(wholefile.Replace(path, content), enforceLimits(dir))
}

// FindingFiles returns the paths at which AddFindingFile has stored a file, one for each repository.
func FindingFiles(id, name string) (paths []string) {
	base, err := indexRoot()
	if err != nil {
		return nil
	}
	repositories, _ := os.ReadDir(base) // nothing has been saved yet
	for _, repository := range repositories {
		if path := filepath.Join(base, repository.Name(), id, name); userfile.Exists(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// FindingIDs returns the IDs of the findings in the cache, and of those that the project has saved. An ID may occur twice.
func FindingIDs() (ids []string) {
	if base, err := indexRoot(); err == nil {
		folders, _ := fs.Glob(os.DirFS(base), "*/*") // the pattern is valid
		for _, folder := range folders {
			ids = append(ids, filepath.Base(folder))
		}
	}
	if p, err := Project("."); err == nil {
		for _, path := range SavedFindings(p) {
			if parts := fileName.FindStringSubmatch(path); parts != nil {
				ids = append(ids, parts[1])
			}
		}
	}
	return ids
}
