package shardmerge

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestMergeRefusesShardsWithOtherFixtures(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "config/crd.yaml"), "one")
	for _, command := range []string{"init -q", "add .", "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm first"} {
		if out, err := revision.Command(t.Context(), dir, strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", command, err, out)
		}
	}
	for _, c := range []struct {
		file      string
		isFixture bool
	}{
		{"shard-1.log", false},
		{"testdata/out/1-of-2" + Suffix, false},
		{"config/crd.yaml", true},
		{"p/testdata/order.json", true},
	} {
		first := soundShard(1)
		first.Fixtures = digestFixtures(t.Context(), dir)
		testfiles.Write(t, filepath.Join(dir, c.file), "two")
		second := soundShard(2)
		second.Fixtures = digestFixtures(t.Context(), dir)
		if _, err := Merge(filesOf(t, first, second)); (err != nil) != c.isFixture {
			t.Errorf("%s: expected a refusal to be %v, found the error %v", c.file, c.isFixture, err)
		}
	}
}
