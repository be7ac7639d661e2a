package shardmerge

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// Suffix ends the name of a shard's file.
const Suffix = ".tests.json"

const (
	apiVersion = "vmreplay/v1alpha1"
	kind       = "TestShard"
)

// An envelope is the content of a shard's file.
type envelope struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Checksum covers Shard without its white space.
	Checksum string          `json:"checksum"`
	Shard    json.RawMessage `json:"shard"`
}

// A record is what one shard has done.
type record struct {
	Index int `json:"index"`
	Count int `json:"count"`
	identity
	// HasEnded is false until the shard has its verdict, so a killed shard does not leave the file of an earlier job.
	HasEnded bool `json:"hasEnded"`

	Headline   string         `json:"headline,omitempty"`
	Totals     totals         `json:"totals"`
	Objections []objection    `json:"objections,omitempty"`
	Facts      judge.RunFacts `json:"facts"`
	Steps      []step         `json:"steps,omitempty"`
	Work       []*workList    `json:"work,omitempty"`
	Tests      []testRow      `json:"tests,omitempty"`
	// Variables are those of the shell that the tests have read. The files of earlier releases have none.
	Variables envdigest.VariableDigests `json:"variables,omitempty"`

	// path is the file from which the record was read.
	path string
}

// An identity is what all shards of a run have in common.
type identity struct {
	// Version is that of vmreplay, with its platform.
	Version string `json:"version"`
	// Flags are those of vmreplay on which the verdict depends, and Command is the user's command after "--".
	Flags   string `json:"flags"`
	Command string `json:"command,omitempty"`
	Strict  bool   `json:"strict,omitempty"`
	// CommandDigest is that of Command without masks.
	CommandDigest string `json:"commandDigest,omitempty"`
	// Commit is "" outside a git repository.
	Commit string `json:"commit,omitempty"`
	// Sources holds a hash of the Go files of each module, by its path.
	Sources map[string]string `json:"sources"`
	// Fixtures is a hash of the uncommitted files. It is "" outside a git repository, and in the files of earlier releases.
	Fixtures string `json:"fixtures,omitempty"`
}

// totals count the simulated tests.
type totals struct {
	Passed  int `json:"passed"`
	Failed  int `json:"failed"`
	Skipped int `json:"skipped"`
	// Forgiven counts those among the passed tests that have failed before.
	Forgiven int `json:"forgiven,omitempty"`
}

// An objection is an entry of the shard's verdict that has not passed.
type objection struct {
	Kind   string `json:"kind"`
	Group  string `json:"group,omitempty"`
	Name   string `json:"name,omitempty"`
	Result string `json:"result"`
	Reason string `json:"reason,omitempty"`
}

// A step is a go test command, or the start of a divided suite by another program. Every shard must make the same steps.
type step struct {
	Description string `json:"description"`
	// MayBeRerun reports that the step follows a failure, so that the other shards need not have it.
	MayBeRerun bool `json:"mayBeRerun,omitempty"`
	// Digest is that of Description without masks.
	Digest string `json:"digest,omitempty"`
	// Variables are those that the tests of the step have read.
	Variables envdigest.VariableDigests `json:"variables,omitempty"`
}

// A workList names the pieces of a package that exactly one shard must run.
type workList struct {
	Package string `json:"package"`
	// Variant tells the lists of one package apart, such as those of two builds with different tags.
	Variant string `json:"variant,omitempty"`
	// Planned holds the pieces of all shards, and Ran those that this shard has begun.
	Planned []string `json:"planned"`
	Ran     []string `json:"ran"`
}

// A testRow is the part of a report.Result that the reports of merge need.
type testRow struct {
	Package        string         `json:"package"`
	Name           string         `json:"name"`
	Path           string         `json:"path"`
	Variant        string         `json:"variant"`
	Verdict        string         `json:"verdict"`
	Status         string         `json:"status,omitempty"`
	Detail         string         `json:"detail,omitempty"`
	VirtualSeconds float64        `json:"virtualSeconds"`
	Checks         []report.Check `json:"checks,omitempty"`
}

func (r *record) name() string { return fmt.Sprintf("shard %d/%d", r.Index, r.Count) }

func checksum(text []byte) string {
	var compact bytes.Buffer
	_ = json.Compact(&compact, text) // the text has been encoded or decoded
	return fmt.Sprintf("%x", sha256.Sum256(compact.Bytes()))
}

// write replaces the shard's file in a folder, and returns its path.
func (r *record) write(dir string) (string, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return "", err
	}
	body = []byte(mask.Text(string(body))) // the checksum is that of the text on disk
	text, err := json.Marshal(envelope{APIVersion: apiVersion, Kind: kind, Checksum: checksum(body), Shard: body})
	if err != nil {
		return "", err
	}
	if err := wholefile.Folder(dir); err != nil {
		return "", err
	}
	path := filepath.Join(dir, fmt.Sprintf("%d-of-%d%s", r.Index, r.Count, Suffix))
	return path, wholefile.Replace(path, append(text, '\n'))
}

func read(path string) (*record, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r, err := decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: expected the file of vmreplay test --shard, found a damaged one (%w): run that shard again", path, err)
	}
	r.path = path
	return r, nil
}

func decode(text []byte) (*record, error) {
	var e envelope
	if err := json.Unmarshal(text, &e); err != nil {
		return nil, err
	}
	if e.APIVersion != apiVersion || e.Kind != kind {
		return nil, fmt.Errorf("it has the kind %q of %q", e.Kind, e.APIVersion)
	}
	if e.Checksum != checksum(e.Shard) {
		return nil, errors.New("its checksum does not match")
	}
	r := new(record)
	decoder := json.NewDecoder(bytes.NewReader(e.Shard))
	decoder.DisallowUnknownFields() // a field of a later version may object
	if err := decoder.Decode(r); err != nil {
		return nil, err
	}
	if r.Index < 1 || r.Index > r.Count {
		return nil, errors.New("it is of " + r.name())
	}
	return r, nil
}

// Find returns the files of shards among some files and in some folders, including their subfolders. It returns nothing if there
// are none, and an error if only some of the paths have them.
func Find(paths []string) (files []string, _ error) {
	var without []string
	for _, path := range paths {
		found := filesAt(path)
		if len(found) == 0 {
			without = append(without, path)
		}
		files = append(files, found...)
	}
	if len(files) > 0 && len(without) > 0 {
		return nil, fmt.Errorf("%s: expected the --out of vmreplay test --shard, with a file *%s, found none: merge the shards of a search separately", without[0], Suffix)
	}
	return files, nil
}

func filesAt(path string) (files []string) {
	if strings.HasSuffix(path, Suffix) {
		return []string{path}
	}
	// The shards in an unreadable folder are reported as missing.
	_ = fs.WalkDir(os.DirFS(path), ".", func(name string, entry fs.DirEntry, err error) error {
		isNamedLikeShard, _ := filepath.Match("*-of-*"+Suffix, filepath.Base(name)) // the pattern is valid
		if err == nil && isNamedLikeShard && !entry.IsDir() {
			files = append(files, filepath.Join(path, name))
		}
		return nil
	})
	return files
}
