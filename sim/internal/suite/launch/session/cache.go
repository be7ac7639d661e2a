package session

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// neutralVariables are those of vmreplay's variables that ask nothing of a run.
var neutralVariables = []string{envSession, wire.EnvHost, diskcache.EnvLimit, isolation.EnvConsent, mask.EnvShared}

// MayUseCache reports whether a go test command with some variables may take results from the cache. Any other variable of
// vmreplay's forbids that, because it may ask for a by-product of the run, as VMREPLAY_PROFILE does.
func (s *TestSession) MayUseCache(env []string) bool {
	needsRun := func(entry string) bool {
		name, value, _ := strings.Cut(entry, "=")
		return strings.HasPrefix(name, "VMREPLAY_") && value != "" && !slices.Contains(neutralVariables, name)
	}
	return s.CachesResults && !slices.ContainsFunc(env, needsRun)
}

// CacheSettings returns the value of resultcache.Slots.Settings. Each setting counts that is not known to be neutral.
func (s *TestSession) CacheSettings() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	build, unread := buildOf(self)
	settings := *s
	settings.UserTempDir = ""
	settings.WorkDir = ""
	settings.WritesReports = false
	text, err := json.Marshal(&settings)
	kubectl, _ := exec.LookPath("kubectl") // WriteAssets shows it to the suite
	return fmt.Sprintf("%s %q %s", build, kubectl, text), cmp.Or(unread, err)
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
	err := json.Unmarshal(text, &r)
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
