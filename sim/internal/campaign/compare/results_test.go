package compare

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/upgrades"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/store/shard"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

func TestHashOfFilesCoversNamesContentsAndLinks(t *testing.T) {
	hashOf := func(files map[string]string, link string) string {
		dir := testfiles.New(t, files)
		if err := os.Symlink(link, filepath.Join(dir, "link")); err != nil {
			t.Fatal(err)
		}
		sum, err := hashOfFiles(dir)
		if err != nil {
			t.Fatal(err)
		}
		return string(sum)
	}
	files := map[string]string{"main.go": "a", "templates/pod.yaml": "b"}
	want := hashOf(files, "templates")
	if hashOf(files, "templates") != want {
		t.Error("want the same hash for the same files in another folder")
	}
	for change, got := range map[string]string{
		"content": hashOf(map[string]string{"main.go": "a", "templates/pod.yaml": "c"}, "templates"),
		"name":    hashOf(map[string]string{"main.go": "a", "templates/job.yaml": "b"}, "templates"),
		"link":    hashOf(files, "absent"),
	} {
		if got == want {
			t.Errorf("want another hash for another %s", change)
		}
	}
}

// A lookingSearch asks for some results, and then has used up its time.
type lookingSearch struct {
	pipeline.Strategy
	base    *upgrades.Base
	results *baseResults
	most    int64
}

func (s lookingSearch) Search(time.Duration) error {
	for s.results.lookups.Load() < s.most && !s.base.Scope.Interrupted() {
		s.results.Get(shard.Key{2})
	}
	s.base.Clock.Expired = !s.base.Scope.Interrupted()
	return nil
}

func TestSearchEndsWhereTheSameTimeLimitHasEndedIt(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for _, c := range []struct {
		limit      time.Duration
		most, want int64
	}{{time.Hour, 5, 5}, {time.Hour, 100, 5}, {2 * time.Hour, 100, 100}} {
		cache, err := shard.OpenCache(shard.Key{})
		if err != nil {
			t.Fatal(err)
		}
		r := &baseResults{cache: cache, signal: t.Context()}
		b := &upgrades.Base{Pipeline: &pipeline.Pipeline{
			Options: &pipeline.Options{Search: &explore.Session{}}, Scope: stop.NewScope(t.Context()), Clock: campaign.NewClock(c.limit),
		}}
		err = r.search(b, lookingSearch{base: b, results: r, most: c.most}, c.limit)
		cache.Close()
		if advanced := b.Clock.Elapsed() >= c.limit; err != nil || r.lookups.Load() != c.want || advanced != (c.want < c.most) || b.Scope.Interrupted() {
			t.Errorf("%+v: found %d lookups, the clock at %v, and the error %v", c, r.lookups.Load(), b.Clock.Elapsed(), err)
		}
	}
}
