package tree

import (
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
)

// Rebuild builds the Go test of the current folder, whose binary runs already, with the
// changed Go. Where there is none, the binary is the one that runs, and warning says so.
// progress is told of what takes long.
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
	if err := s.changeGo(env); err != nil || s.Warning != "" {
		return running, s.Warning, err
	}
	key, err := s.builder.keyOf(running)
	if err != nil {
		return "", "", err
	}
	binary, _, err = stored.binary(key, "the test of "+t.packageDir(), " with a Go whose runs repeat", s.builder.remake)
	return binary, "", err
}

// keyOf names what a binary becomes with the changed Go: it has all that it is made of.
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
	b.hashGo(h)
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

func (b *builder) remake(out string) error {
	replace := map[string]string{}
	for path, text := range b.goFiles {
		file, err := b.cache.file(filepath.Base(path), text)
		if err != nil {
			return err
		}
		replace[path] = file
	}
	_, err := b.compile(replace, out)
	return err
}
