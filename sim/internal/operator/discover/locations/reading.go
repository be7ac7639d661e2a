package locations

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// These limit what TestData and GoSources read, in bytes.
const (
	maxExampleFile = 256 << 10
	maxTestData    = 8 << 20
	maxGoFile      = 512 << 10
	maxGoSources   = 32 << 20
)

// TestData returns the objects in the testdata folders, which Scan skips.
func (repo *Contents) TestData() (all []objects.RepositoryObject) {
	left := int64(maxTestData)
	_ = fs.WalkDir(os.DirFS(repo.Dir), ".", func(name string, entry fs.DirEntry, err error) error { // the callback never fails
		switch {
		case err != nil, entry.IsDir() && entry.Name() != "testdata" && repofile.IsSkippedFolder(entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular() && repofile.IsManifest(name) && strings.Contains("/"+name, "/testdata/"):
			if text := repo.readWithin(name, maxExampleFile, &left); !generatedHeader.Match(text) {
				all = append(all, objects.ParseConcrete(filepath.FromSlash(name), text)...)
			}
		}
		return nil
	})
	return repo.withoutAssertions(all)
}

// readWithin returns the text of a file and subtracts its size from left. It returns nil if the
// file is larger than limit or left, or cannot be read.
func (repo *Contents) readWithin(file string, limit int64, left *int64) []byte {
	path := filepath.Join(repo.Dir, file)
	if !spend(path, limit, left) {
		return nil
	}
	text, _ := repofile.Read(path)
	return text
}

// spend subtracts the size of a file from the bytes that are left to read. It reports false, and subtracts
// nothing, if the file is missing or is larger than limit or left.
func spend(path string, limit int64, left *int64) bool {
	info, err := os.Stat(path)
	if err != nil || info.Size() > min(limit, *left) {
		return false
	}
	*left -= info.Size()
	return true
}

// maxDocument is the size in bytes of the largest file that VisitDocuments reads. Larger ones are CRDs and
// API references.
const maxDocument = 256 << 10

// VisitDocuments calls visit for each file that may show how the program is started.
func (repo *Contents) VisitDocuments(visit func(file string, text []byte)) {
	_ = repofile.Walk(repo.Dir, func(file string) error { // errors are ignored: Scan has already read these folders
		isDocument := repofile.IsMarkdown(file) || repofile.IsManifest(file) || filepath.Base(file) == "Makefile" || filepath.Ext(file) == ".sh"
		// What vmreplay wrote must not change its next choice.
		if isDocument && !slices.Contains(repo.Generated, file) && !strings.HasPrefix(filepath.Base(file), "vmreplay.") {
			left := int64(maxDocument)
			visit(file, repo.readWithin(file, maxDocument, &left))
		}
		return nil
	})
}

// GoSources returns the paths of the Go files, without tests, examples and generated code.
func (repo *Contents) GoSources() (paths []string) {
	left := int64(maxGoSources)
	for _, file := range repo.GoFiles {
		if strings.HasPrefix(filepath.Base(file), "zz_") || repo.Locate(file).IsExample() {
			continue
		}
		if path := filepath.Join(repo.Dir, file); spend(path, maxGoFile, &left) {
			paths = append(paths, path)
		}
	}
	return paths
}
