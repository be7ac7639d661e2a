package scenariofiles

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// The cache keeps the latest maxFindings findings of each of the latest maxRepositories repositories.
const (
	maxFindings     = 100
	maxRepositories = 20
)

// roomForFinding is the free disk space that is enough for a finding with its CRDs.
const roomForFinding = 64 * diskcache.MiB

// recordFile is the name of the record in the folder of a finding.
const recordFile = "finding.json"

// A FindingRecord says how to replay a finding. Once it is saved, its paths are absolute.
type FindingRecord struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	// Scenario is the saved file.
	Scenario string `json:"scenario"`
	// Repository holds the code under test, and Dir is where the search was started.
	Repository string `json:"repository"`
	Dir        string `json:"dir"`
	// Checkout is set by AddRecord. It is nil in the records of earlier releases.
	Checkout *SavedCheckout `json:"checkout,omitempty"`
	// Project is the vmreplay.yaml that applied, or "".
	Project string     `json:"project,omitempty"`
	Variant string     `json:"variant"`
	CRDs    []string   `json:"crds,omitempty"`
	Trees   SavedTrees `json:"trees"`
	// Source is the marked line as it was then, or nil.
	Source *render.Excerpt `json:"source,omitempty"`

	saved time.Time
}

// SavedTrees holds the flags of Trees that a replay needs.
type SavedTrees struct {
	Dir, Package, Binding, Patches, ModFile, File string
	BuildFlags, As, Real                          []string
	Isolate, PlainGo                              bool
}

// TreesOf returns the flags of t.
func TreesOf(t *Trees) SavedTrees {
	return SavedTrees{t.Dir, t.Package, t.Binding, t.Patches, t.ModFile, t.File, t.BuildFlags, t.As, t.RealChoice().texts(), t.Isolate, t.PlainGo}
}

func indexRoot() (string, error) {
	base, err := diskcache.Root()
	return filepath.Join(base, diskcache.Findings), err
}

func findingFolder(repository, id string) (string, error) {
	if !isID(id) {
		return "", fmt.Errorf("expected the ID of a finding, found %q", id)
	}
	base, err := indexRoot()
	return filepath.Join(base, fmt.Sprintf("%.6x", sha256.Sum256([]byte(userfile.Absolute(repository)))), id), err
}

// NewFindingFolder returns a new folder in the cache for the files of a finding. An earlier copy of the finding stays until
// AddRecord replaces it, so a failure to write the new one loses nothing.
func NewFindingFolder(repository, id string) (string, error) {
	dir, err := findingFolder(repository, id)
	if err != nil {
		return "", err
	}
	if err := makeFolder(dir); err != nil {
		return "", err
	}
	for n := 1; ; n++ {
		fresh := filepath.Join(dir, strconv.Itoa(n))
		if err := os.Mkdir(fresh, 0o700); !errors.Is(err, fs.ErrExist) {
			return fresh, err
		}
	}
}

// makeFolder creates the folder of a finding. If the disk is nearly full, the rest of the cache gives way.
func makeFolder(dir string) error {
	if cache, err := diskcache.Open(); err == nil {
		cache.MakeRoom(roomForFinding)
	}
	return os.MkdirAll(dir, 0o700) // a scenario may hold the Secrets of an installation
}

// AddRecord puts a record into the index, and removes the oldest findings beyond the limits.
func AddRecord(r FindingRecord) error {
	dir, err := findingFolder(r.Repository, r.ID)
	if err != nil {
		return err
	}
	r.makeAbsolute()
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := makeFolder(dir); err != nil {
		return err
	}
	earlier := readRecord(dir)
	if err := wholefile.Replace(filepath.Join(dir, recordFile), append(text, '\n')); err != nil {
		return err
	}
	removeCopies(dir, &r, earlier)
	return enforceLimits(dir)
}

// enforceLimits removes the oldest findings and repositories, after a finding was written to dir.
func enforceLimits(dir string) error {
	now, repository := time.Now(), filepath.Dir(dir)
	return errors.Join(os.Chtimes(repository, now, now), prune(repository, maxFindings), prune(filepath.Dir(repository), maxRepositories))
}

// removeCopies removes from the folder of a finding the files of its earlier record, which may be nil, and what failed
// attempts have left. It spares recent files, which another process may be writing.
func removeCopies(dir string, current, earlier *FindingRecord) {
	entries, _ := os.ReadDir(dir) // the next Add tries again
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		holds := func(r *FindingRecord) bool {
			return r != nil && (r.Scenario == path || filepath.Dir(r.Scenario) == path)
		}
		info, err := e.Info()
		if err == nil && e.Name() != recordFile && !holds(current) && (holds(earlier) || time.Since(info.ModTime()) > time.Hour) {
			_ = os.RemoveAll(path)
		}
	}
}

func (r *FindingRecord) makeAbsolute() {
	for _, path := range append(r.paths(), &r.Scenario) {
		if *path != "" && (path != &r.Trees.Dir || userfile.Exists(*path)) { // otherwise it is the name of a tree
			*path = userfile.Absolute(*path)
		}
	}
	r.Trees.Real = mapRealFolders(r.Trees.Real, userfile.Absolute)
	r.Dir, r.Checkout = userfile.Absolute("."), r.checkout()
}

// prune removes all entries of a folder but the n that were changed last.
func prune(dir string, n int) error {
	entries, err := os.ReadDir(dir)
	if len(entries) <= n {
		return err
	}
	changed := map[string]time.Time{}
	for _, e := range entries {
		if info, err := e.Info(); err == nil { // another process may have removed it
			changed[e.Name()] = info.ModTime()
		}
	}
	slices.SortStableFunc(entries, func(a, b os.DirEntry) int { return changed[b.Name()].Compare(changed[a.Name()]) })
	for _, e := range entries[n:] {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// records returns the records with an ID whose scenarios still exist, the latest first.
func records(id string) (all []*FindingRecord) {
	base, err := indexRoot()
	if err != nil {
		return nil
	}
	repositories, _ := os.ReadDir(base) // nothing has been saved yet
	for _, repository := range repositories {
		if r := readRecord(filepath.Join(base, repository.Name(), id)); r != nil && userfile.Exists(r.Scenario) {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b *FindingRecord) int {
		return cmp.Or(b.saved.Compare(a.saved), cmp.Compare(a.Repository, b.Repository))
	})
	return all
}

// readRecord returns the record in the folder of a finding, or nil if it is missing or damaged.
func readRecord(dir string) *FindingRecord {
	path := filepath.Join(dir, recordFile)
	text, _ := os.ReadFile(path)
	info, err := os.Stat(path)
	if r := new(FindingRecord); err == nil && json.Unmarshal(text, r) == nil {
		r.saved = info.ModTime()
		return r
	}
	return nil
}
