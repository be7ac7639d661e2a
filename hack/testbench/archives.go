//go:build linux

package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
)

// countArchives returns how many different compilations of a package are in a build cache. It also counts packages
// whose path begins with importPath, because names in an archive have no terminator.
func countArchives(cache, importPath string) (count int, _ error) {
	symbol := []byte("go:cuinfo.packagename." + importPath) // the compiler defines it in each package, even with -dwarf=false
	err := filepath.WalkDir(cache, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.HasPrefix(content, []byte("!<arch>\n")) && bytes.Contains(content, symbol) {
			count++
		}
		return err
	})
	return count, err
}
