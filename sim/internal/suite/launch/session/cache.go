package session

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/resultcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// MayUseCache reports whether a go test command with some variables may take results from the cache.
func (s *TestSession) MayUseCache(env []string) bool {
	return s.CachesResults && !resultcache.NeedsRun(env, envSession)
}

// IsFlawless reports whether a run has passed at the first attempt. A TestMain may ignore a failure, or call m.Run again.
func (r *SuiteRecord) IsFlawless() bool {
	return r.HasEnded && r.Passed() && len(r.Failures)+len(r.Retried) == 0
}

// ForCache returns the record of a run that has ended, without the variables, which may hold credentials.
func (r SuiteRecord) ForCache() SuiteRecord {
	traced := *r.Traced
	traced.Binary = ""
	traced.Env = nil
	r.Traced = &traced
	r.Variables = ""
	return r
}

// AddCached adds the JSON of a result of ForCache to the runs of a go test command.
func (s *TestSession) AddCached(text []byte, command *GoTestRecord) error {
	var r SuiteRecord
	err := json.Unmarshal(mask.Restore("the cached result", text), &r)
	if err != nil || r.Traced == nil {
		return errors.New("expected the result of a suite in vmreplay's cache, found a damaged one: run go clean -testcache")
	}
	r.IsCached = true
	r.Invocation = command.ID
	r.Package = suite.RelativeTo(s.WorkDir, r.Traced.Dir)
	r.Traced.Began = time.Now() // the result holds for the files as they are now
	_, err = s.Begin(Runs, r)
	return err
}
