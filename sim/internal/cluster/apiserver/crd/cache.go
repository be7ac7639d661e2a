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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Parsing, defaulting and validating the CRDs of some operators takes seconds, so valid CRDs are
// cached in the user's cache directory, keyed by the hash of the source text. The first line of a
// cache file lists the CRDs without their schemas. The complete CRDs follow, and each is decoded
// only when an object of its kind is first written.

// A cacheEntry describes one CRD in the first line of a cache file.
type cacheEntry struct {
	Place   string
	Outline *definition
	Size    int // length of the complete CRD in bytes
}

// minCachedSize is the size of the smallest text that is cached, and cacheTTL how long it is kept.
const (
	minCachedSize = 2 << 10
	cacheTTL      = 30 * 24 * time.Hour
)

// started is the start time of the program, used for the age of cache files.
var started = time.Now() //nolint:forbidigo // nothing in a run depends on it

// cacheDir returns the cache directory of this binary; another build may validate differently. It
// returns "" if there is none, which disables the cache.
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

// readCache returns the cached CRDs of a text, if any.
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
		r, err := cachedResource(n.Outline, whole)
		if err != nil {
			return nil, false
		}
		all = append(all, loadedCRD{r, n.Place, whole})
	}
	return all, true
}

// cachedResources holds the kinds that were read from cache files. Every scenario loads its CRDs again, and
// the runs of all of them share a kind's compiled schema and the results of its rules.
var cachedResources sync.Map // memo.Hash of the complete CRD -> kind.Resource

func cachedResource(outline *definition, whole []byte) (kind.Resource, error) {
	key := memo.Text(whole)
	if known, ok := cachedResources.Load(key); ok {
		return known.(kind.Resource), nil
	}
	whole = bytes.Clone(whole) // without the rest of the file
	r, err := resourceOf(outline, func() (*definition, error) {
		d := new(definition)
		return d, json.Unmarshal(whole, d)
	})
	if err == nil {
		cachedResources.Store(key, r)
	}
	return r, err
}

// writeCache caches the CRDs of a text. It ignores errors, since the cache is only an optimization.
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

// pruneCache deletes cache directories older than cacheTTL, whose binaries may no longer exist.
var pruneCache = sync.OnceFunc(func() {
	builds := filepath.Dir(cacheDir())
	entries, err := os.ReadDir(builds)
	for _, e := range entries {
		if info, infoErr := e.Info(); err == nil && infoErr == nil && info.ModTime().Add(cacheTTL).Before(started) {
			_ = os.RemoveAll(filepath.Join(builds, e.Name()))
		}
	}
})
