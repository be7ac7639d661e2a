package scenario

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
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
