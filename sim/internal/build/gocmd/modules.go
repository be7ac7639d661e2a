package gocmd

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ModuleFiles returns the paths of the files that select the build's modules, by a fixed name. Some may not exist.
func (t *GoTool) ModuleFiles() map[string]string {
	mod := cmp.Or(t.modFile(), t.goEnv["GOMOD"])
	root := filepath.Dir(t.goEnv["GOMOD"])
	files := map[string]string{}
	if filepath.Ext(mod) == ".mod" { // outside a module, GOMOD is the null device
		files["go.mod"] = mod
		files["go.sum"] = strings.TrimSuffix(mod, ".mod") + ".sum"
	}
	if work := t.goEnv["GOWORK"]; work != "" && work != "off" {
		files["go.work"] = work
		files["go.work.sum"] = work + ".sum"
		root = filepath.Dir(work)
	}
	files["modules.txt"] = filepath.Join(root, "vendor", "modules.txt")
	return files
}

// Digest hashes the versions of modules, and the names and contents of files. It follows symbolic links,
// as the compiler does.
func (t *GoTool) Digest(versions []string, files map[string]string) (string, error) {
	h := sha256.New()
	fmt.Fprintf(h, "%q\n", versions)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := files[name]
		if !filepath.IsAbs(path) { // go list repeats a relative -modfile of GOFLAGS
			path = filepath.Join(t.PackageDir(), path)
		}
		content, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) { // an optional file, or one that a patch adds
			continue
		} else if err != nil {
			return "", err
		}
		fmt.Fprintf(h, "%q %x\n", name, sha256.Sum256(content))
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}
