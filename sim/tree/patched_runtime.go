package tree

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/tree/goroot"
)

// errPatchedRuntime makes Build fall back to the unpatched Go.
var errPatchedRuntime = errors.New("the patched Go runtime does not compile")

// patchedRuntimes maps each Go installation to a function that patches it once. A command opens several trees.
var patchedRuntimes sync.Map

// patchedRuntime returns goroot.Files for an installation.
func patchedRuntime(root string) (map[string][]byte, error) {
	once, _ := patchedRuntimes.LoadOrStore(root, sync.OnceValues(func() (map[string][]byte, error) { return goroot.Files(root) }))
	files, err := once.(func() (map[string][]byte, error))()
	return maps.Clone(files), err
}

// patchRuntime prepares the patched runtime for the tree's builds. If this Go cannot be patched,
// the tree is built without the patches and Warning says so. For a program's own main function,
// which requires them, it returns an error instead.
func (s *Subject) patchRuntime(env map[string]string) error {
	if s.builder.edits == nil {
		s.builder.edits = slices.Clone(dependencyEdits)
	}
	if s.builder.tree.isBundled() { // its binary has the patches
		s.builder.runtimeFiles = map[string][]byte{}
		return nil
	}
	root := env["GOROOT"]
	files, err := patchedRuntime(root)
	if err != nil {
		return s.fallBackToPlainGo(err)
	}
	if rel, err := filepath.Rel(env["GOMODCACHE"], root); err == nil && filepath.IsLocal(rel) {
		// The go command downloaded this toolchain and refuses to overlay files in the module
		// cache, so use it through a symbolic link.
		link := filepath.Join(s.builder.cache.dir, filepath.Base(root))
		if err := os.Symlink(root, link); err != nil && !errors.Is(err, os.ErrExist) {
			return err
		}
		s.builder.tree.goroot = link
		if files, err = patchedRuntime(link); err != nil {
			return err
		}
	}
	s.builder.runtimeFiles, s.builder.env = files, env
	return nil
}

// hashRuntime adds the patched runtime to a binary's cache key.
func (b *builder) hashRuntime(h io.Writer) {
	for _, path := range slices.Sorted(maps.Keys(b.runtimeFiles)) {
		fmt.Fprintf(h, "%x\n", sha256.Sum256(b.runtimeFiles[path]))
	}
	if b.runtimeFiles != nil {
		fmt.Fprintln(h, b.edits)
	}
}

func (s *Subject) fallBackToPlainGo(why error) error {
	if s.runsMain() {
		return fmt.Errorf("running a program's own main function needs the patched Go runtime: install a supported Go, or set GOTOOLCHAIN=%s to download one: %w", suggestedGo, why)
	}
	s.builder.runtimeFiles = nil
	s.Warning = fmt.Sprintf("built without the patched Go runtime, so runs may be nondeterministic and may hang if a lock is held during a request: %v", why)
	return nil
}

// runsMain reports whether the binding calls lockstep.Main.
func (s *Subject) runsMain() bool { return s.builder.binding != nil && s.builder.binding.runsMain }

// checkPatchedRuntime returns an error if the patched runtime itself does not compile.
func (b *builder) checkPatchedRuntime(overlay string) error {
	if b.runtimeFiles == nil {
		return nil
	}
	// These packages import the core of the patched runtime.
	args := append([]string{"build", "-overlay=" + overlay}, b.tree.buildFlags()...)
	_, err := b.tree.run(append(args, "testing", "crypto/rand", "hash/maphash", "math/rand/v2")...)
	if err != nil && !diskcache.IsFull(err) {
		return fmt.Errorf("%w: %s", errPatchedRuntime, strings.ReplaceAll(err.Error(), "\n", " "))
	}
	return err
}
