package shardmerge

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// soundShard returns one of two shards that each run one of two tests.
func soundShard(index int) *record {
	tests := []string{"TestA", "TestB"}
	return &record{
		Index: index, Count: 2, HasEnded: true,
		identity: identity{Version: "v1", Commit: "abc", Sources: map[string]string{"m": "1"}},
		Totals:   totals{Passed: 1},
		Facts:    judge.RunFacts{RunsTests: true},
		Steps:    []step{{Description: "go test"}},
		Work:     []*workList{{Package: "m/p", Planned: tests, Ran: tests[index-1 : index]}},
	}
}

func stepsWithModes(digests ...string) (steps []step) {
	for _, digest := range digests {
		steps = append(steps, step{Description: "go test", Variables: envdigest.VariableDigests{"MODE": digest}})
	}
	return steps
}

func filesOf(t *testing.T, records ...*record) (files []string) {
	for _, r := range records {
		path, err := r.write(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, path)
	}
	return files
}

func TestMergeIsGreenOnlyForAWholeRun(t *testing.T) {
	failure := []objection{{Kind: "test", Group: "./p", Name: "TestB", Result: "failed"}}
	empty := []judge.FilterUse{{Flags: "-run=Typo"}}
	for _, c := range []struct {
		name   string
		change func(a, b *record)
		want   verdict.ItemResult
		says   string
	}{
		{"sound", func(_, _ *record) {}, verdict.Passed, "2 shards: 2 passed"},
		{"without git", func(_, b *record) { b.Commit = "" }, verdict.Passed, "exactly one"},
		{"rerun", func(_, b *record) { b.Steps = append(b.Steps, step{Description: "go test -run=B", MayBeRerun: true}) }, verdict.Passed, "exactly one"},
		{"failed", func(_, b *record) { b.Objections = failure }, verdict.Failed, "./p TestB: failed (shard 2/2)"},
		{"failed before a step", func(a, b *record) {
			a.Steps = append(a.Steps, step{Description: "go test -race"})
			b.Objections = failure
		}, verdict.Failed, "has failed"},
		{"an objection that passes", func(_, b *record) { b.Objections = []objection{{Result: "passed"}} }, verdict.Unreliable, "no verdict"},
		{"killed", func(_, b *record) { *b = record{Index: 2, Count: 2, identity: b.identity} }, verdict.NotStarted, "shard 2/2 did not run to its end"},
		{"missed", func(_, b *record) { b.Work[0].Ran = nil }, verdict.NotStarted, "1 in no shard: m/p TestB"},
		{"twice", func(_, b *record) { b.Work[0].Ran = b.Work[0].Planned }, verdict.Unreliable, "m/p TestA in shards 1 and 2"},
		{"other tests", func(_, b *record) { b.Work[0].Variant = "other" }, verdict.NotStarted, "2 in no shard"},
		{"filter", func(a, b *record) {
			a.Facts.Filters = empty
			b.Facts.Filters = empty
		}, verdict.Rejected, "expected -run=Typo to select a test"},
		{"filter of one shard", func(a, b *record) {
			a.Facts.Filters = empty
			b.Facts.Filters = []judge.FilterUse{{Flags: "-run=Typo", Selects: true}}
		}, verdict.Passed, "exactly one"},
		{"same shard", func(_, b *record) { b.Index = 1 }, verdict.Rejected, "shard 1/2 is given twice"},
		{"count", func(_, b *record) { b.Count = 3 }, verdict.Rejected, `expected a shard count of "2", found "3"`},
		{"index", func(_, b *record) { b.Index = 3 }, verdict.Rejected, "damaged"},
		{"version", func(_, b *record) { b.Version = "v2" }, verdict.Rejected, "expected the version"},
		{"flags", func(_, b *record) { b.Flags = "--seed=2" }, verdict.Rejected, "expected the flags"},
		{"command", func(_, b *record) { b.Command = "make" }, verdict.Rejected, "expected the command"},
		{"commit", func(_, b *record) { b.Commit = "def" }, verdict.Rejected, "expected the commit"},
		{"code", func(_, b *record) { b.Sources["m"] = "2" }, verdict.Rejected, "expected Go files of m"},
		{"variable", func(a, b *record) {
			a.Variables = envdigest.VariableDigests{"MODE": "1a2b", "ZONE": "unset"}
			b.Variables = envdigest.VariableDigests{"MODE": "3c4d"}
		}, verdict.Rejected, "other values of MODE:"},
		{"variable of one step", func(a, b *record) {
			a.Steps = stepsWithModes("1a2b", "3c4d")
			b.Steps = stepsWithModes("1a2b", "5e6f")
		}, verdict.Rejected, "go test: expected the tests of all shards to read the same variables"},
		{"a value for each step", func(a, b *record) {
			a.Steps = stepsWithModes("1a2b", "3c4d")
			b.Steps = stepsWithModes("1a2b", "3c4d")
		}, verdict.Passed, "exactly one"},
		{"masked in one shard", func(a, b *record) {
			a.Steps = []step{{Description: "go test -zone=masked-ZONE-variable", Digest: "1a2b"}}
			b.Steps = []step{{Description: "go test -zone=north", Digest: "1a2b"}}
		}, verdict.Passed, "exactly one"},
		{"step", func(_, b *record) { b.Steps = append(b.Steps, b.Steps...) }, verdict.Rejected, `expected shard 1/2 to run "go test"`},
	} {
		a := soundShard(1)
		b := soundShard(2)
		c.change(a, b)
		got, text := outcomeOf(filesOf(t, a, b))
		if got != c.want || !strings.Contains(text, c.says) {
			t.Errorf("%s: expected %v and %q, found %v and\n%s", c.name, c.want, c.says, got, text)
		}
	}
}

func outcomeOf(files []string) (verdict.ItemResult, string) {
	merged, err := Merge(files)
	if err != nil {
		return verdict.Rejected, err.Error()
	}
	return merged.Verdict.Result(), merged.Text()
}

func TestMergeRefusesAMissingOrDamagedFile(t *testing.T) {
	files := filesOf(t, soundShard(1), soundShard(2))
	if _, text := outcomeOf(files[1:]); !strings.Contains(text, "none of shard 1") {
		t.Errorf("expected the missing shard, found %s", text)
	}
	sound, _ := os.ReadFile(files[1])
	for _, damaged := range [][]byte{nil, []byte("{}"), sound[:len(sound)/2], bytes.Replace(sound, []byte(`"passed":1`), []byte(`"passed":7`), 1)} {
		os.WriteFile(files[1], damaged, 0o600)
		if _, text := outcomeOf(files); !strings.Contains(text, "found a damaged one") {
			t.Errorf("%s: expected a refusal, found %s", damaged, text)
		}
	}
}

func TestFindRefusesAFolderWithoutShards(t *testing.T) {
	files := filesOf(t, soundShard(1))
	if found, err := Find([]string{files[0], t.TempDir()}); err == nil {
		t.Errorf("expected an error, found %v", found)
	}
}
