package session

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/resultcache"
)

// Package resultcache names the neutral fields of a session, and cannot import their type.
func TestOnlySettingsThatReachARunChangeTheKeyOfItsResult(t *testing.T) {
	keyOf := func(s TestSession) resultcache.ResultKey {
		key, err := resultcache.NewKey(&s)
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	usual := keyOf(TestSession{})
	if key := keyOf(TestSession{UserTempDir: "/tmp/other", WorkDir: "/work", WritesReports: true}); key != usual {
		t.Errorf("expected the key %+v, found %+v", usual, key)
	}
	for _, s := range []TestSession{{Options: suite.Options{Seed: 2}}, {NeedsDetector: true}} {
		if keyOf(s) == usual {
			t.Errorf("expected another key for %+v, found the usual one", s)
		}
	}
}
