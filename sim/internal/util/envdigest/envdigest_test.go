package envdigest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestShardsMayDifferOnlyInWhatBelongsToTheJob(t *testing.T) {
	temporary := filepath.Join(t.TempDir(), "summary-4711")
	if err := os.WriteFile(temporary, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", "/home/runner")
	t.Setenv("XDG_CACHE_HOME", "/cache")
	for _, c := range []struct {
		name, first, second string
		isSame              bool
	}{
		{"MODE", "a", "a", true},
		{"MODE", "a", "b", false},
		{"MODE", "", "unset", false},
		{"FEATURE", "0", "1", false},
		{"API", "v1", "v2", false},
		{"PREFIX", "/no-such-folder/a", "/no-such-folder/b", false},
		{"DATA", "/etc/no-such-a.yaml", "/etc/no-such-b.yaml", false},
		{"DATA", "/etc", "/usr", false},
		{"DATA", "/tmp/../etc/a", "/tmp/../etc/b", false},
		{"SOCKET", "unix:///dev/a.sock", "unix:///dev/b.sock", false},
		{"SOCKET", "unix:///tmp/a.sock", "unix:///tmp/b.sock", true},
		{"TOOLS", "/home/runner/a", "/cache/b", true},
		{"CONFIG", "/first/a.yaml", "/second/a.yaml", true},
		{"CONFIG", "/first/a.yaml", "/second/b.yaml", false},
		{"ASSETS", "/tmp/a/1.36.0-linux-amd64", "/tmp/b/1.36.2-linux-amd64", true},
		{"ASSETS", "/tmp/a/1.36.0-linux-amd64", "/tmp/a/1.37.0-linux-amd64", false},
		{"SCRATCH", t.TempDir(), t.TempDir(), true},
		{"SUMMARY", temporary, temporary + "-next", true},
		{"HOSTNAME", "runner-a", "runner-b", true},
		{"VMREPLAY_TEST_SESSION", "a", "b", true},
		{"PART", "1/2", "2/2", true},
		{"SHARD", "1", "2", true},
		{"SHARD", "1", "1", true},
		{"SHARD", "1", "3", false},
		{"CIRCLE_NODE_INDEX", "0", "1", true},
		{"REPORT", "out/shard-1.xml", "out/shard-2.xml", true},
	} {
		digests := func(j ShardJob, value string) VariableDigests {
			env := []string{"RUNNER=" + j.Checkout[1:]}
			if value != "unset" {
				env = append(env, c.name+"="+value)
			}
			return j.Digests([]string{c.name}, env)
		}
		first := digests(ShardJob{Index: 1, Count: 2, Checkout: "/first"}, c.first)
		second := digests(ShardJob{Index: 2, Count: 2, Checkout: "/second"}, c.second)
		err := first.Accepts(second)
		if (err == nil) != c.isSame || (err != nil && !strings.Contains(err.Error(), "values of "+c.name+":")) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestAPathBesideTheModuleCountsFromTheRepository(t *testing.T) {
	digests := func(file string) VariableDigests {
		root := filepath.Join(t.TempDir(), "shop")
		if err := os.MkdirAll(filepath.Join(root, ".git"), 0o700); err != nil {
			t.Fatal(err)
		}
		job := ShardJob{Index: 1, Count: 2, Checkout: filepath.Join(root, "operator")}
		return job.Digests([]string{"DATA"}, []string{"DATA=" + filepath.Join(root, file)})
	}
	if digests("a.yaml").Accepts(digests("a.yaml")) != nil || digests("a.yaml").Accepts(digests("b.yaml")) == nil {
		t.Error("want a refusal only for two different files of the repository")
	}
}

func TestOnlyAVariableThatBothShardsReadCounts(t *testing.T) {
	first := VariableDigests{"MODE": Of("MODE", "a")}
	second := VariableDigests{"ZONE": unset}
	third := VariableDigests{"MODE": Of("MODE", "b")}
	if first.Accepts(second) != nil || first.Accepts(nil) != nil || second.With(first).Accepts(third) == nil {
		t.Error("want a refusal only for the two values of MODE")
	}
}

// The shards of stored runs have such digests.
func TestADigestIsShortAndStable(t *testing.T) {
	if got, want := Of("MODE", "a"), "8c28"; got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}
