package launch

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/resultcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file lets go test answer for suites from its cache. Package resultcache explains how.

// A cacheableSuite is a suite whose slot the command has locked.
type cacheableSuite struct {
	*resultcache.Slot
	importPath, dir string
}

// A cachingTest is one go test command of suites.
type cachingTest struct {
	process *process
	suites  *preparedSuites
	record  *session.GoTestRecord
}

// run runs go test, and adds the records of the suites that it has not had to start.
func (t cachingTest) run(ctx context.Context) (int, error) {
	g := t.suites.args
	cacheable := t.lockSlots()
	if len(cacheable) == 0 && !g.HasAny("count") {
		g = g.With("count", "1")
	}
	cmd := t.command(g)
	cmd.Env = append(cmd.Env, session.EnvInvocation+"="+t.record.ID)
	for _, c := range cacheable {
		defer c.Unlock()
		cmd.Env = append(cmd.Env, c.Variable)
	}
	output := newCacheReader(g)
	if slices.ContainsFunc(cacheable, func(c cacheableSuite) bool { return c.Result != nil }) {
		cmd.Stdout = io.MultiWriter(output, cmd.Stdout)
	}
	code, err := t.process.Wait(ctx, cmd)
	cached, unrecorded := t.addCached(cacheable, output.cached)
	if err := cmp.Or(err, unrecorded); err != nil {
		return 0, err
	}
	if len(cached) < len(cacheable) {
		_ = diskcache.Enforce() // the next command tries again
	}
	return code, t.keepCached(ctx, cached)
}

func (t cachingTest) command(g goargs.GoTestArgs) *exec.Cmd {
	return t.process.goCommand(t.suites.build, "test", g.Except(goargs.LoadFlags...), g.Packages, g.Rest)
}

// lockSlots returns the planned suites that may be cached. The cache only saves time, so an error leaves a suite out.
func (t cachingTest) lockSlots() (cacheable []cacheableSuite) {
	p := t.process
	g := t.suites.args
	if !g.MayBeCached() || !p.session.MayUseCache(p.Env) {
		return nil
	}
	key, err := resultcache.NewKey(p.session)
	earlier := p.session.Records()
	if err != nil || earlier.Damage != nil {
		return nil
	}
	slots := resultcache.Slots{Flags: g.CacheFlags(), Key: key}
	for _, l := range p.listed {
		dir := userfile.RealPath(l.Dir)
		isPlanned := l.Match != nil && l.ForTest == "" && slices.Contains(t.record.Planned, dir)
		// Only a real rerun may forgive a failure, and its success shows that the suite is flaky.
		hasFailed := slices.ContainsFunc(earlier.Runs, func(r session.SuiteRecord) bool { return r.Dir == dir && !r.IsFlawless() })
		if !isPlanned || hasFailed || l.ImportPath == goargs.PackageOfFiles {
			continue
		}
		slots.Key.IsDivided = t.record.Sharded.Divides(l.ImportPath)
		if slot, err := slots.Lock(dir); err == nil {
			cacheable = append(cacheable, cacheableSuite{Slot: slot, importPath: l.ImportPath, dir: dir})
		}
	}
	return cacheable
}

// addCached records and returns the suites that go test has answered for. A suite without a record may instead have
// failed to build, so only those count that go test has reported as cached.
func (t cachingTest) addCached(cacheable []cacheableSuite, reported map[string]bool) (cached []cacheableSuite, _ error) {
	if len(reported) == 0 {
		return nil, nil
	}
	own, _ := t.process.runsOf(t.record) // the verdict reports a damaged record
	for _, c := range cacheable {
		hasStarted := slices.ContainsFunc(own, func(r session.SuiteRecord) bool { return r.Dir == c.dir })
		if c.Result == nil || hasStarted || !reported[c.importPath] {
			continue
		}
		if err := t.process.session.AddCached(c.Result, t.record); err != nil {
			return nil, err
		}
		cached = append(cached, c)
	}
	return cached, nil
}

// keepCached builds the binaries that the saved findings of cached suites need, because every command replays those.
func (t cachingTest) keepCached(ctx context.Context, cached []cacheableSuite) error {
	g := t.suites.args.With("count", "1")
	g.Packages = nil
	for _, c := range cached {
		if session.MayHaveFindings(c.dir) && t.process.session.ReplaysFindingsOf(c.dir) {
			g.Packages = append(g.Packages, c.importPath)
		}
	}
	if g.Packages == nil {
		return nil
	}
	if g.HasAny("coverprofile") { // the profile of the tests must stay
		g = g.With("coverprofile", t.process.session.Path(fmt.Sprint("unused-coverage-", os.Getpid())))
	}
	var output bytes.Buffer
	cmd := t.command(g)
	cmd.Env = append(cmd.Env, session.EnvHasPassed+"=1")
	cmd.Stdout = &output
	code, err := t.process.Wait(ctx, cmd)
	if err == nil && code != 0 {
		return fmt.Errorf("expected to build %s for the replay of saved findings, found exit code %d: pass -count=1\n%s", g.Packages, code, &output)
	}
	return err
}
