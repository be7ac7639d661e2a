package bundle

import (
	"archive/zip"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Extension ends the usual name of a bundle.
const Extension = ".bundle"

// maxFileSize excludes a repository's build results and data sets.
const maxFileSize = 16 << 20

// skippedFolders are left out of a repository. Vendored packages are packed like other dependencies.
var skippedFolders = []string{".git", "node_modules", "vendor"}

// A Packer collects the files of a bundle. All paths that it is given are absolute.
type Packer struct {
	// folders and files hold names in the bundle, by path.
	folders, files map[string]string
}

// NewPacker returns a packer without files.
func NewPacker() *Packer { return &Packer{folders: map[string]string{}, files: map[string]string{}} }

// AddRepository adds a repository below the bundle's folder name. listed holds the files to pack, relative to dir;
// "." stands for all.
func (p *Packer) AddRepository(name, dir string, listed []string) error {
	p.folders[dir] = path.Join(name, filepath.Base(dir)) // discovery takes hints from the name of the folder
	allowed := map[string]bool{}
	for _, entry := range listed {
		allowed[filepath.Join(dir, entry)] = true
	}
	for _, entry := range listed {
		if !slices.ContainsFunc(strings.Split(entry, "/"), func(part string) bool { return slices.Contains(skippedFolders, part) }) {
			if err := p.addBelow(dir, allowed, filepath.Join(dir, entry), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// addBelow adds a file or folder of a repository. It follows symbolic links, but only to allowed files, since a
// tracked link may lead to an ignored file. above are the real paths of the folders that lead to file.
func (p *Packer) addBelow(repository string, allowed map[string]bool, file string, above []string) error {
	target, err := filepath.EvalSymlinks(file)
	if err != nil || !contains(repository, target) || slices.Contains(above, target) {
		return nil //nolint:nilerr // a deleted file or a broken link
	}
	info, err := os.Stat(target)
	if err != nil {
		return err
	}
	packable := info.Mode().IsRegular() && (allowed[target] || allowed[repository])
	if extension := filepath.Ext(file); packable && info.Size() <= maxFileSize && extension != Extension && extension != ".shard" {
		return p.Add(file)
	} else if !info.IsDir() {
		return nil
	}
	entries, err := os.ReadDir(target)
	for _, entry := range entries {
		if err == nil && !slices.Contains(skippedFolders, entry.Name()) {
			err = p.addBelow(repository, allowed, filepath.Join(file, entry.Name()), append(above, target))
		}
	}
	return err
}

func contains(dir, file string) bool {
	rel, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(rel)
}

// Add adds a file of a repository or module that was added before.
func (p *Packer) Add(file string) error {
	name, err := p.nameOf(file)
	if err == nil {
		p.files[file] = name
	}
	return err
}

// nameOf returns the name in the bundle of a file or folder.
func (p *Packer) nameOf(file string) (string, error) {
	if name, ok := p.files[file]; ok {
		return name, nil
	}
	for dir := file; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if name, ok := p.folders[dir]; ok {
			return name + filepath.ToSlash(file[len(dir):]), nil
		}
	}
	return "", fmt.Errorf("%s: expected a file of the repository or of a module that it depends on, found one outside them", file)
}

// unneededSource matches the Go files of dependencies in which no search looks for kinds or replies.
var unneededSource = regexp.MustCompile(`_test\.go$|^zz_generated|^generated\.pb\.go$|^types_swagger_doc_generated\.go$`)

// apiVersion matches the folder of an API version, whose parent may declare the group.
var apiVersion = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?$`)

// addProgram adds a program's binary, and the files of its dependencies that a search reads.
func (p *Packer) addProgram(program *BundledProgram) (err error) {
	if program.Binary != "" && p.files[program.Binary] == "" {
		p.files[program.Binary] = path.Join("bin", filepath.Base(program.Binary))
	}
	for _, dir := range program.Modules {
		if _, err := p.nameOf(dir); err != nil {
			p.folders[dir] = fmt.Sprintf("modules/%d/%s", len(p.folders), filepath.Base(dir))
		}
	}
	for _, file := range program.CRDFiles {
		err = errors.Join(err, p.Add(file))
	}
	for _, source := range program.Sources {
		err = errors.Join(err, p.Add(source.Path))
	}
	for _, dir := range program.Packages {
		err = errors.Join(err, p.addPackage(dir))
		if _, outside := p.nameOf(filepath.Dir(dir)); outside == nil && apiVersion.MatchString(filepath.Base(dir)) {
			err = errors.Join(err, p.addPackage(filepath.Dir(dir)))
		}
	}
	return err
}

func (p *Packer) addPackage(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if name := entry.Name(); err == nil && entry.Type().IsRegular() && filepath.Ext(name) == ".go" && !unneededSource.MatchString(name) {
			err = p.Add(filepath.Join(dir, name))
		}
	}
	return err
}

// Write writes the bundle. It makes the absolute paths of m relative to the bundle.
func (p *Packer) Write(w io.Writer, m *Manifest) error {
	for i := range m.Programs {
		if err := p.addProgram(&m.Programs[i]); err != nil {
			return err
		}
	}
	if err := m.mapPaths(p.nameOf); err != nil {
		return err
	}
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	archive := zip.NewWriter(w)
	compressor, err := flate.NewWriter(nil, flate.BestSpeed)
	if err != nil {
		return err
	}
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { compressor.Reset(w); return compressor, nil })
	if err := writeEntry(archive, manifestName, 0o644, strings.NewReader(mask.Text(string(text)))); err != nil {
		return err
	}
	for _, file := range slices.SortedFunc(maps.Keys(p.files), func(a, b string) int { return strings.Compare(p.files[a], p.files[b]) }) {
		if err := copyEntry(archive, p.files[file], file); err != nil {
			return err
		}
	}
	return archive.Close()
}

func copyEntry(archive *zip.Writer, name, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return writeEntry(archive, name, 0o644|info.Mode()&0o111, f)
}

func writeEntry(archive *zip.Writer, name string, mode fs.FileMode, content io.Reader) error {
	header := &zip.FileHeader{Name: name, Method: zip.Deflate}
	header.SetMode(mode)
	w, err := archive.CreateHeader(header)
	if err == nil {
		_, err = io.Copy(w, content)
	}
	return err
}
