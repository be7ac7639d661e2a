package bundle

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// manifestName is the file at the root of a bundle that describes it.
const manifestName = "vmreplay-bundle.json"

// A Manifest describes a bundle. Its paths are relative to the bundle's root, with forward slashes.
type Manifest struct {
	// Version identifies the vmreplay that built the programs. They contain a part of it.
	Version string `json:"version"`
	// Platform is that of the programs, such as "linux/amd64".
	Platform string `json:"platform"`
	// Commit is the checked-out commit, or "" without git.
	Commit string `json:"commit,omitempty"`
	// Operator is the folder in which discovery starts.
	Operator string           `json:"operator"`
	Choice   Overrides        `json:"choice"`
	Programs []BundledProgram `json:"programs"`
	// Git holds the output of the git commands of discovery that succeeded, by their arguments.
	Git map[string][]byte `json:"git,omitempty"`
	// Release is the revision from which an upgrade is tested, or nil.
	Release *BundledRelease `json:"release,omitempty"`
}

// Overrides are the flags with which the user has corrected discovery.
type Overrides struct {
	Main         string   `json:"main,omitempty"`
	Deployment   string   `json:"deployment,omitempty"`
	Installation string   `json:"installation,omitempty"`
	RBAC         string   `json:"rbac,omitempty"`
	Kinds        []string `json:"kinds,omitempty"`
	Args         []string `json:"args,omitempty"`
}

// A BundledRelease is an earlier revision of the repository.
type BundledRelease struct {
	revision.Revision
	// Dir has its files, and Of those of the current revision. Both are empty if Problem is set.
	Dir string `json:"dir,omitempty"`
	Of  string `json:"of,omitempty"`
	// Problem says why the release cannot run.
	Problem string `json:"problem,omitempty"`
}

// A BundledProgram is a built main package.
type BundledProgram struct {
	// Dir is the folder of the package.
	Dir string `json:"dir"`
	// Binary is empty if the package does not compile. Problem then has the compiler's message.
	Binary  string `json:"binary,omitempty"`
	Problem string `json:"problem,omitempty"`
	// Fingerprint is a hash of the program's source code and Go version.
	Fingerprint string        `json:"fingerprint"`
	Sources     []BundledFile `json:"sources"`
	// Modules are the folders of the modules that the program is built from.
	Modules []string `json:"modules"`
	// Packages are the folders of the packages outside the standard library that it imports, by import path.
	Packages map[string]string `json:"packages"`
	// CRDFiles are the files in Modules that hold CRDs, and Inputs those that the go command compiles or embeds for the
	// packages of the program's own module. They are needed only to write a bundle.
	CRDFiles, Inputs []string `json:"-"`
}

// A BundledFile is a Go file of a program's own module.
type BundledFile struct {
	Path string `json:"path"`
	// Name is the file's name in stack traces, and Package the import path of its package.
	Name    string `json:"name"`
	Package string `json:"package"`
}

// paths returns the addresses of the manifest's paths. Packages is not among them.
func (m *Manifest) paths() []*string {
	all := []*string{&m.Operator}
	if m.Release != nil {
		all = append(all, &m.Release.Dir, &m.Release.Of)
	}
	for i := range m.Programs {
		p := &m.Programs[i]
		all = append(all, &p.Dir, &p.Binary)
		for j := range p.Sources {
			all = append(all, &p.Sources[j].Path)
		}
		for j := range p.Modules {
			all = append(all, &p.Modules[j])
		}
	}
	return slices.DeleteFunc(all, func(path *string) bool { return *path == "" })
}

// mapPaths replaces each path of the manifest with the result of f.
func (m *Manifest) mapPaths(f func(string) (string, error)) (err error) {
	for _, path := range m.paths() {
		if *path, err = f(*path); err != nil {
			return err
		}
	}
	for _, p := range m.Programs {
		for name, dir := range p.Packages {
			if p.Packages[name], err = f(dir); err != nil {
				return err
			}
		}
	}
	return nil
}

// A Bundle is an unpacked bundle. The paths of its manifest are absolute.
type Bundle struct {
	Manifest
	Root string
}

// parse reads the manifest of a bundle that is unpacked in root.
func parse(text []byte, root string) (*Bundle, error) {
	b := &Bundle{Root: root}
	if err := json.Unmarshal(mask.Restore(manifestName, text), &b.Manifest); err != nil {
		return nil, fmt.Errorf("%s: %w", manifestName, err)
	}
	return b, b.mapPaths(func(path string) (string, error) {
		if !filepath.IsLocal(path) {
			return "", fmt.Errorf("%s: expected paths within the bundle, found %q", manifestName, path)
		}
		return filepath.Join(root, path), nil
	})
}

// located caches the results of Containing, by the bundle's root.
var located sync.Map

// Containing returns the unpacked bundle that contains a folder, or nil.
func Containing(dir string) *Bundle {
	dir, err := filepath.Abs(dir)
	for err == nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		if known, ok := located.Load(dir); ok {
			return known.(*Bundle)
		}
		if text, err := os.ReadFile(filepath.Join(dir, manifestName)); err == nil {
			if b, err := parse(text, dir); err == nil {
				located.Store(dir, b)
				return b
			}
		}
	}
	return nil
}

// Program returns the program whose main package is in an absolute folder.
func (b *Bundle) Program(dir string) (*BundledProgram, error) {
	if i := slices.IndexFunc(b.Programs, func(p BundledProgram) bool { return p.Dir == dir }); i >= 0 {
		return &b.Programs[i], nil
	}
	return nil, fmt.Errorf("%s: expected a program that the bundle has, found another: pass the same flags to vmreplay bundle", dir)
}
