package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// Every built-in scenario of a release gives the released trace hash with every controller variant,
// unless corrections.txt lists the new hash and the correction to the simulation that changed it.
// The suite in scenarios compares the same hashes in its own process.
func TestReleasedHashes(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestSampleOfReleasedHashes runs a sample")
	}
	compareHashes(t)
}

// The command gives the released hashes for every fiftieth scenario.
func TestSampleOfReleasedHashes(t *testing.T) {
	var sample []string
	for paths := range slices.Chunk(slices.Sorted(maps.Keys(readListing(t, releaseFiles(t, "hashes.txt")[0]))), 50) {
		sample = append(sample, paths[0])
	}
	compareHashes(t, sample...)
}

// compareHashes compares the hashes of the sample's scenarios with those of each release. An empty sample stands for all.
func compareHashes(t *testing.T, sample ...string) {
	current := currentHashes(t, sample)
	// A problem with a run starts with the path of its scenario. A malformed correction is reported in any sample.
	unsampled := func(problem string) bool {
		path, _, _ := strings.Cut(problem, " ")
		return len(sample) > 0 && strings.HasPrefix(path, "scenarios/") && !slices.Contains(sample, path)
	}
	eachRelease(t, "hashes.txt", func(t *testing.T, path string) {
		corrections, err := ReadListing(filepath.Join(filepath.Dir(path), "corrections.txt"))
		if err != nil {
			t.Fatal(err)
		}
		for _, problem := range hashProblems(readListing(t, path), corrections, current) {
			if !unsampled(problem) {
				t.Error(problem)
			}
		}
	})
}

// currentHashes runs the given built-in scenarios, or else all, and returns the hashes by "PATH VARIANT".
func currentHashes(t *testing.T, scenarios []string) Listing {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), binary(t), append([]string{"run", "--format", "json"}, scenarios...)...)
	cmd.Dir, cmd.Stderr = t.TempDir(), &stderr
	out, runErr := cmd.Output() // only the hashes matter here; other tests check which runs pass
	var report struct {
		Results []struct{ Path, Variant, Hash string }
	}
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatalf("vmreplay run: expected a JSON report: %v (%v)\n%s", err, runErr, &stderr)
	}
	hashes := Listing{}
	for _, r := range report.Results {
		hashes[r.Path+" "+r.Variant] = r.Hash
	}
	return hashes
}

// hashProblems compares the current hashes with the released ones and their corrections.
func hashProblems(released, corrections, current Listing) (problems []string) {
	want := Listing{}
	for path, variants := range released {
		for entry := range strings.FieldsSeq(variants) {
			variant, hash, _ := strings.Cut(entry, "=")
			want[path+" "+variant] = hash
		}
	}
	for _, run := range slices.Sorted(maps.Keys(corrections)) {
		hash, reason, _ := strings.Cut(corrections[run], " ")
		if want[run] == "" || want[run] == hash || strings.TrimSpace(reason) == "" {
			problems = append(problems, fmt.Sprintf("corrections.txt: %s: expected a released run, a new hash and a reason, found %q", run, corrections[run]))
			continue
		}
		want[run] = hash
	}
	for _, b := range breaks(want, current, func(want, got string) bool { return want == got }) {
		problems = append(problems, b.String())
	}
	return problems
}

func TestHashesChangeOnlyWithCorrections(t *testing.T) {
	released := Listing{"a.yaml": "none=01 all=02"}
	changed := Listing{"a.yaml none": "01", "a.yaml all": "03"}
	for name, test := range map[string]struct {
		corrections, current Listing
		want                 []string
	}{
		"scenario added": {nil, Listing{"a.yaml none": "01", "a.yaml all": "02", "b.yaml none": "09"}, nil},
		"corrected":      {Listing{"a.yaml all": "03 pods start later"}, changed, nil},
		"changed":        {nil, changed, []string{"a.yaml all was changed: expected 02, found 03"}},
		"changed again":  {Listing{"a.yaml all": "04 pods start later"}, changed, []string{"a.yaml all was changed: expected 04, found 03"}},
		"removed":        {nil, Listing{"a.yaml none": "01"}, []string{"a.yaml all was removed: expected 02"}},
		"no reason": {Listing{"a.yaml all": "03"}, changed, []string{
			`corrections.txt: a.yaml all: expected a released run, a new hash and a reason, found "03"`,
			"a.yaml all was changed: expected 02, found 03",
		}},
	} {
		if diff := cmp.Diff(test.want, hashProblems(released, test.corrections, test.current)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
