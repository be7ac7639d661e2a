package host

import (
	"cmp"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/resultcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// testLogFlag names the file in which go test expects the inputs of a run that it may cache.
const testLogFlag = "test.testlogfile"

// A cachedRun leaves the result of a run in the cache.
type cachedRun struct {
	// slot is nil if the command or go test caches nothing.
	slot    *resultcache.HostSlot
	testLog string
	began   time.Time
	temp    resultcache.TempListing
}

// openCache also returns the arguments for the binary, whose own test log would let go test cache a result by too few inputs.
func openCache(args suite.Args) (*cachedRun, suite.Args) {
	c := &cachedRun{testLog: args.Value(testLogFlag), began: time.Now()}
	c.slot = resultcache.TakeSlot(userfile.RealPath("."))
	if c.testLog == "" {
		c.slot = nil
	}
	if c.slot != nil {
		c.temp = resultcache.ListTempDir(cmp.Or(diskcache.UserTempDir(os.Environ()), "/tmp"))
	}
	return c, args.Without(testLogFlag)
}

// inputLog returns the value of suite.Invocation.InputLog. go test removes the file with the test log.
func (c *cachedRun) inputLog() string {
	if c.slot == nil {
		return ""
	}
	return c.testLog + ".inputs"
}

// update saves a result that would repeat. After a failure, no earlier result of the package speaks for it any longer.
func (c *cachedRun) update(s *session.TestSession, binary string, r *session.SuiteRecord) {
	if !r.IsFlawless() {
		resultcache.Forget(r.Dir)
		return
	}
	if c.slot == nil || r.StartedPrograms() || r.HidesSpecs() { // a hidden spec may be flaky
		return
	}
	if r.DependsOnListeners() { // no key of the cache has the machine's sockets
		return
	}
	if r.EarlierPasses > 0 { // the run has not had the command's seed
		return
	}
	goWorkFolder := filepath.Dir(filepath.Dir(c.testLog)) // holds the files of -cover
	inputs, err := resultcache.ReadInputs(c.inputLog(), c.began, r.Traced.Module.Dir, []string{s.Path(""), goWorkFolder, binary})
	if err != nil {
		return
	}
	inputs.Temp = c.temp
	inputs.AddFile(filepath.Join(r.Dir, racefile.Folder))
	inputs.AddFile(filepath.Join(r.Traced.Module.Dir, "go.mod")) // may decide the version of Kubernetes
	_ = c.slot.Save(r.ForCache(), inputs, c.testLog)             // without a result, the suite runs again
}
