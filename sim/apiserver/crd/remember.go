package crd

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// To read, complete and check the definitions of some operators takes seconds. So
// what was found good is kept in the user's cache, by the text that it is of: first
// a line that tells of all definitions but their schemas, then each whole, which is
// decoded when an object of its kind is first written.

// A note is an entry of the first line.
type cacheEntry struct {
	Place   string
	Outline *definition
	Size    int // of the whole definition
}

// worthIt is how long a text must be to be kept, and keepFor how long it is.
const (
	minCachedSize = 2 << 10
	cacheTTL      = 30 * 24 * time.Hour
)

// started is when the program did, for the age of files.
var started = time.Now() //nolint:forbidigo // nothing in a run depends on it

// notes is the folder for what this program found good: another build may have
// other rules. It is empty where there is none, and nothing is kept then.
func cacheDir() string {
	base, err := os.UserCacheDir()
	program, err2 := os.Executable()
	if err != nil || err2 != nil {
		return ""
	}
	build, err := os.Stat(program)
	if err != nil {
		return ""
	}
	return filepath.Join(base, "vmreplay", "crds", fmt.Sprintf("%x-%x", build.ModTime().UnixNano(), build.Size()))
}

func cachePath(text []byte) string {
	sum := sha256.Sum256(text)
	return filepath.Join(cacheDir(), hex.EncodeToString(sum[:16]))
}

// recall gives the definitions of a text, if it is known.
func readCache(text []byte) (all []loadedCRD, known bool) {
	if len(text) < minCachedSize || cacheDir() == "" {
		return nil, false
	}
	kept, err := os.ReadFile(cachePath(text))
	first, rest, _ := bytes.Cut(kept, []byte("\n"))
	var entries []cacheEntry
	if err != nil || json.Unmarshal(first, &entries) != nil {
		return nil, false
	}
	for _, n := range entries {
		whole := rest[:min(n.Size, len(rest))]
		rest = rest[len(whole):]
		r, err := resourceOf(n.Outline, func() (*definition, error) {
			d := new(definition)
			return d, json.Unmarshal(whole, d)
		})
		if err != nil {
			return nil, false
		}
		all = append(all, loadedCRD{r, n.Place, whole})
	}
	return all, true
}

// remember keeps the definitions of a text. Nothing is lost where that fails.
func writeCache(text []byte, all []loadedCRD) {
	if len(text) < minCachedSize || cacheDir() == "" {
		return
	}
	entries, wholes := []cacheEntry{}, []byte{}
	for _, d := range all {
		outline := new(definition)
		if json.Unmarshal(d.whole, outline) != nil {
			return
		}
		for i := range outline.Spec.Versions {
			outline.Spec.Versions[i].Schema = nil
		}
		entries = append(entries, cacheEntry{d.place, outline, len(d.whole)})
		wholes = append(wholes, d.whole...)
	}
	first, err := json.Marshal(entries)
	if err != nil || os.MkdirAll(cacheDir(), 0o755) != nil {
		return
	}
	pruneCache()
	path := cachePath(text)
	fresh := fmt.Sprintf("%s.%d", path, os.Getpid())
	if os.WriteFile(fresh, append(append(first, '\n'), wholes...), 0o644) == nil {
		_ = os.Rename(fresh, path)
	}
}

// forget deletes what was kept long ago, for programs that may be gone.
var pruneCache = sync.OnceFunc(func() {
	builds := filepath.Dir(cacheDir())
	entries, err := os.ReadDir(builds)
	for _, e := range entries {
		if info, infoErr := e.Info(); err == nil && infoErr == nil && info.ModTime().Add(cacheTTL).Before(started) {
			_ = os.RemoveAll(filepath.Join(builds, e.Name()))
		}
	}
})
