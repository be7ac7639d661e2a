package bundle

import (
	"archive/zip"
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// Open unpacks a bundle in the user's cache, unless it is there already, and checks that this machine can run its
// programs, or build them if they are not Prebuilt.
// The cache keeps the folder at least until release is called.
func Open(file string) (b *Bundle, release func(), err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", file, err)
		}
	}()
	cache, err := diskcache.Root()
	if err != nil {
		return nil, nil, err
	}
	sum, err := hashOf(file)
	if err != nil {
		return nil, nil, err
	}
	a, err := openArchive(file, filepath.Join(cache, "bundles", sum))
	if err != nil {
		return nil, nil, err
	}
	defer a.Close()
	if err := a.checkOrigin(); err != nil {
		return nil, nil, err
	}
	if release, err = a.install(); err != nil {
		return nil, nil, diskcache.ExplainFull(err)
	}
	_ = diskcache.Enforce() // the bundle is usable even if the cache stays too large
	if err := a.checkLoaders(); err != nil {
		release()
		return nil, nil, err
	}
	return a.Bundle, release, nil
}

// Unpack unpacks a bundle for any platform into a new folder, whose path is absolute.
func Unpack(file, root string) (*Bundle, error) {
	a, err := openArchive(file, root)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	if err := os.Mkdir(root, 0o755); err != nil {
		return nil, err
	}
	return a.Bundle, a.unpack(root)
}

// An archive is a packed bundle, with the paths that it has once it is unpacked.
type archive struct {
	*zip.ReadCloser
	*Bundle
}

func damaged(why error) error {
	return fmt.Errorf("expected a bundle that vmreplay bundle wrote, found a damaged or other file (%w): copy or build it again", why)
}

func openArchive(file, root string) (*archive, error) {
	r, err := zip.OpenReader(file)
	if r == nil {
		return nil, damaged(err)
	}
	a := &archive{ReadCloser: r}
	if err := a.readManifest(root); err != nil {
		return nil, errors.Join(damaged(err), r.Close())
	}
	return a, nil
}

// readManifest also checks that the archive has only regular files, none of which leaves its folder.
func (a *archive) readManifest(root string) error {
	for _, f := range a.File {
		if !filepath.IsLocal(f.Name) {
			return fmt.Errorf("the path %q leaves the bundle's folder", f.Name)
		} else if !f.Mode().IsRegular() {
			return fmt.Errorf("%q is not a regular file", f.Name)
		}
	}
	text, err := fs.ReadFile(a.ReadCloser, manifestName)
	if err == nil {
		a.Bundle, err = parse(text, root)
	}
	if err == nil && a.Version == "" {
		return fmt.Errorf("%s names no version of vmreplay", manifestName)
	}
	return err
}

func (b *Bundle) checkOrigin() error {
	own, err := Version()
	switch {
	case err != nil:
		return err
	case IsLater(b.Version, own):
		return fmt.Errorf("expected a bundle of this vmreplay, %s, or of an earlier one, found one of %s: upgrade vmreplay", own, b.Version)
	case !b.Prebuilt():
		if _, err := exec.LookPath("go"); err != nil {
			return fmt.Errorf("the bundle is of vmreplay %s, so this vmreplay, %s, has to build its programs again, and finds no go command in PATH: "+
				"install Go, or run vmreplay bundle with this version in the operator's checkout and use that file", b.Version, own)
		}
	case b.Platform != Platform:
		return fmt.Errorf("expected a bundle for %s, found one for %s: set GOOS and GOARCH for vmreplay bundle", Platform, b.Platform)
	}
	return nil
}

// checkLoaders fails if a program is dynamically linked, and this machine lacks its loader.
func (b *Bundle) checkLoaders() error {
	for _, p := range b.Programs {
		if loader := loaderOf(p.Binary); loader != "" && b.Prebuilt() {
			if _, err := os.Stat(loader); err != nil {
				return fmt.Errorf("the program %s needs %s, which this machine lacks: build the bundle with CGO_ENABLED=0, or use an image with the same C library", filepath.Base(p.Dir), loader)
			}
		}
	}
	return nil
}

// loaderOf returns the dynamic loader of an ELF executable, or "".
func loaderOf(binary string) string {
	f, err := elf.Open(binary)
	if err != nil {
		return ""
	}
	defer f.Close()
	i := slices.IndexFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	if i < 0 {
		return ""
	}
	name, _ := io.ReadAll(f.Progs[i].Open()) // starting the program reports an unreadable file
	return string(bytes.TrimRight(name, "\x00"))
}

// install makes the bundle's root complete, and locks it against trimming. Several processes may do so at once.
func (a *archive) install() (release func(), _ error) {
	parent := filepath.Dir(a.Root)
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return nil, err
	}
	done, err := lock(parent, filelock.Exclusive)
	if err != nil {
		return nil, err
	}
	defer done()
	if release, err = lock(a.Root, filelock.Shared); err == nil {
		if a.isUnpacked() {
			now := time.Now()
			_ = os.Chtimes(a.Root, now, now) // it only decides what is trimmed first
			return release, nil
		}
		release()
	}
	fresh, err := os.MkdirTemp(parent, "new-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(fresh)
	if err := a.unpack(fresh); err != nil {
		return nil, err
	}
	if !a.isUnpacked() { // without locks, another process may have been faster
		if err := errors.Join(os.Chmod(fresh, 0o755), os.RemoveAll(a.Root), os.Rename(fresh, a.Root)); err != nil {
			return nil, err
		}
	}
	return lock(a.Root, filelock.Shared)
}

// lock locks a folder, if its file system can.
func lock(dir string, mode filelock.LockMode) (unlock func(), _ error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	_ = filelock.Lock(f, mode)
	return func() { f.Close() }, nil
}

// isUnpacked reports whether the bundle's root has all files, with their sizes.
func (a *archive) isUnpacked() bool {
	return !slices.ContainsFunc(a.File, func(f *zip.File) bool {
		info, err := os.Stat(filepath.Join(a.Root, f.Name))
		return err != nil || uint64(info.Size()) != f.UncompressedSize64
	})
}

func (a *archive) unpack(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, f := range a.File {
		err := unpackFile(root, f)
		if _, isLocal := errors.AsType[*fs.PathError](err); isLocal && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("cannot unpack it in %s: %w", filepath.Dir(dir), err)
		} else if err != nil {
			return damaged(fmt.Errorf("%s: %w", f.Name, err))
		}
	}
	return nil
}

func unpackFile(root *os.Root, f *zip.File) error {
	in, err := f.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	if err := root.MkdirAll(filepath.Dir(f.Name), 0o755); err != nil {
		return err
	}
	out, err := root.OpenFile(f.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644|f.Mode()&0o111)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in) // the reader verifies the checksum
	return errors.Join(err, out.Close())
}
