package tree

import (
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// heldUntilExit keeps the caches of Rebuild reachable, so that no process trims their binaries.
var heldUntilExit sync.Map

// Rebuild rebuilds the Go test in the current directory with the patched runtime; running is the
// path of its existing binary. If the runtime cannot be patched, Rebuild returns running and a
// warning. progress receives messages about downloads and slow builds.
func Rebuild(running string, progress io.Writer) (binary, warning string, err error) {
	t := &Tree{Dir: ".", Package: ".", Progress: progress}
	if info, err := buildinfo.ReadFile(running); err == nil {
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				t.Flags = append(t.Flags, "-tags="+s.Value)
			}
		}
	}
	if err := t.check(); err != nil {
		return "", "", err
	}
	env, err := t.environment()
	if err != nil {
		return "", "", err
	}
	stored, err := openCache("")
	if err != nil {
		return "", "", err
	}
	stored.progress = progress
	s := &Subject{builder: &builder{tree: t, cache: stored}}
	if err := s.patchRuntime(env); err != nil || s.Warning != "" {
		return running, s.Warning, err
	}
	key, err := s.builder.keyOf(running)
	if err != nil {
		return "", "", err
	}
	binary, _, err = stored.binary(key, "the test of "+t.packageDir(), " with the patched Go runtime", s.builder.rebuildTest)
	heldUntilExit.Store(stored, nil)
	return binary, "", err
}

// keyOf returns the cache key for the rebuilt form of a binary. The binary's contents stand for all
// its inputs.
func (b *builder) keyOf(running string) (string, error) {
	f, err := os.Open(running)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	b.hashRuntime(h)
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

func (b *builder) rebuildTest(out string) error {
	replace := map[string]string{}
	for path, text := range b.runtimeFiles {
		file, err := b.cache.file(filepath.Base(path), text)
		if err != nil {
			return err
		}
		replace[path] = file
	}
	_, err := b.compile(replace, out)
	return err
}
