package host

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/resultcache"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestTheExitCodeOfABinaryHidesNoEarlyEnd(t *testing.T) {
	for name, c := range map[string]struct {
		result suite.SuiteResult
		want   int
	}{
		"all tests pass":            {suite.SuiteResult{Ending: suite.Finished}, 0},
		"TestMain chooses the code": {suite.SuiteResult{Ending: suite.Finished, ExitCode: 7}, 7},
		"a test calls os.Exit(0)":   {suite.SuiteResult{Ending: suite.Exited}, 1},
		"a test panics":             {suite.SuiteResult{Ending: suite.Crashed, ExitCode: 2}, 2},
		"the run hangs":             {suite.SuiteResult{Ending: suite.Hung}, 3},
		"the run is interrupted":    {suite.SuiteResult{Ending: suite.Interrupted, ExitCode: 1}, 3},
	} {
		if got := exitCodeOfBinary(&c.result); got != c.want {
			t.Errorf("%s: want exit code %d, got %d", name, c.want, got)
		}
	}
}

// A cachedPackage is the working directory, with a cache of its own.
type cachedPackage struct {
	*testing.T
	dir string
}

func newCachedPackage(t *testing.T) cachedPackage {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	dir := userfile.RealPath(t.TempDir())
	t.Chdir(dir)
	return cachedPackage{T: t, dir: dir}
}

// lock returns the slot of the go test command with some flags.
func (p cachedPackage) lock(flags string) *resultcache.Slot {
	slot, err := (&resultcache.Slots{Flags: []string{flags}}).Lock(p.dir)
	if err != nil {
		p.Fatal(err)
	}
	return slot
}

func (p cachedPackage) isCached(flags string) bool {
	slot := p.lock(flags)
	defer slot.Unlock()
	return slot.Result != nil
}

// run acts as the host of a passing run that reads no file. change may spoil its record.
func (p cachedPackage) run(flags string, change func(*session.SuiteRecord)) {
	slot := p.lock(flags)
	defer slot.Unlock()
	name, value, _ := strings.Cut(slot.Variable, "=")
	p.Setenv(name, value)
	cache, args := openCache(suite.Args{"-test.v=true", "-test.testlogfile=" + filepath.Join(p.TempDir(), "testlog.txt")})
	if !slices.Equal(args, suite.Args{"-test.v=true"}) {
		p.Fatalf("want no test log among the binary's arguments, got %q", args)
	}
	cache.began = cache.began.Add(time.Minute) // otherwise the new folder would count as edited during the run
	if err := os.WriteFile(cache.inputLog(), nil, 0o600); err != nil {
		p.Fatal(err)
	}
	record := &session.SuiteRecord{HasEnded: true, Traced: &plainrun.TracedSuite{}}
	record.Dir = p.dir
	record.Traced.Module.Dir = p.dir
	change(record)
	cache.update(&session.TestSession{}, "suite.test", record)
}

func unchanged(*session.SuiteRecord) {}

func TestOnlyAPassThatWouldRepeatIsCached(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*session.SuiteRecord)
		// keepsOthers says whether the package's results with other flags still count afterwards.
		isCached, keepsOthers bool
	}{
		"a pass":                          {unchanged, true, true},
		"an exit code":                    {func(r *session.SuiteRecord) { r.ExitCode = 1 }, false, false},
		"an early end":                    {func(r *session.SuiteRecord) { r.Ending = suite.Exited }, false, false},
		"a failure that TestMain ignores": {func(r *session.SuiteRecord) { r.Failures = make([]suite.FailedTest, 1) }, false, false},
		"a failure that TestMain retries": {func(r *session.SuiteRecord) { r.Retried = make([]wire.Test, 1) }, false, false},
		"a repetition with another seed":  {func(r *session.SuiteRecord) { r.EarlierPasses = 1 }, false, true},
		"a started program": {
			func(r *session.SuiteRecord) { r.Remarks = []wire.Remark{{Kind: wire.StartedProgram, Subject: "git"}} }, false, true,
		},
		"specs that could not be counted": {
			func(r *session.SuiteRecord) { r.Missing = capability.MissingSet{capability.Specs} }, false, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newCachedPackage(t)
			p.run("-short", unchanged)
			p.run("-v", c.change)
			if got := p.isCached("-v"); got != c.isCached {
				t.Errorf("the run is cached: want %v, got %v", c.isCached, got)
			}
			if got := p.isCached("-short"); got != c.keepsOthers {
				t.Errorf("the earlier run is still cached: want %v, got %v", c.keepsOthers, got)
			}
		})
	}
}

func TestAFailureOutsideTheCacheRemovesEarlierResults(t *testing.T) {
	p := newCachedPackage(t)
	p.run("-v", unchanged)
	if !p.isCached("-v") {
		t.Fatal("want a cached result before the failure")
	}
	cache, _ := openCache(suite.Args{"-test.count=1"}) // go test passes no test log if it caches nothing
	record := &session.SuiteRecord{HasEnded: true}
	record.Dir = p.dir
	record.ExitCode = 1
	cache.update(&session.TestSession{}, "suite.test", record)
	if p.isCached("-v") {
		t.Error("want no cached result after the failure")
	}
}

func TestAnEditOfWhatVmreplayReadsForASuiteRemovesItsResult(t *testing.T) {
	for _, file := range []string{"go.mod", "testdata/vmreplay/aaaaaaaa.yaml"} {
		t.Run(file, func(t *testing.T) {
			p := newCachedPackage(t)
			p.run("-v", unchanged)
			if !p.isCached("-v") {
				t.Fatal("want a cached result before the edit")
			}
			testfiles.Write(t, filepath.Join(p.dir, file), "edited")
			if p.isCached("-v") {
				t.Error("want no cached result after the edit")
			}
		})
	}
}
