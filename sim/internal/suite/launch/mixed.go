package launch

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// This file runs a command that has both ordinary tests and suites. One go test cannot run both, because only the suites
// link the simulation and the replacement of fsnotify.

// splitCoverage is needed because go test divides by the statements of those packages that its own command loads.
const splitCoverage = "note: suites and ordinary tests run as two go test commands, so each percentage of -coverpkg counts only the packages of its " +
	"command: for the total, pass -coverprofile and run go tool cover -func"

// testBoth runs the ordinary tests, and then the suites.
func (p *process) testBoth(ctx context.Context, plain, simulated goargs.GoTestArgs, s packages.PackageSelection, record *session.GoTestRecord) (int, error) {
	ownProfile := p.session.Path("coverage-" + strconv.Itoa(os.Getpid()))
	if plain.HasAny("coverprofile") {
		simulated = simulated.With("coverprofile", ownProfile)
		defer os.Remove(ownProfile)
	}
	if plain.HasAny("coverpkg") {
		fmt.Fprintln(p.buildMessages(), splitCoverage)
	}
	// The suites are built first, because they need most of the shared packages. The ordinary tests run even if that fails.
	prepared, unprepared := p.prepareSuites(ctx, simulated, s)
	if unprepared == nil {
		defer prepared.done()
	}
	ordinary, err := p.ordinaryBuild(ctx, plain, s)
	if err != nil {
		return 0, err
	}
	defer ordinary.done()
	code, err := p.testOrdinary(ctx, ordinary, plain, record)
	if err := cmp.Or(err, unprepared); err != nil {
		return 0, err
	}
	failsFast := code == 1 && plain.HasAny("failfast")
	if code > 1 || failsFast {
		return code, nil
	}
	second, err := p.runSuites(ctx, prepared, record)
	if err != nil {
		return 0, err
	}
	code = max(code, second)
	if code == 0 && p.filterSelectsNoSuite(plain, record) && !p.selectsAny(ctx, ordinary, plain) {
		record.EmptyFilter = plain.InEffect("run", "skip")
	}
	return code, appendCoverage(goargs.CoverProfile(plain), ownProfile)
}

// appendCoverage adds the blocks of another profile, if that exists, to a file, as go test does for each package.
func appendCoverage(path, other string) error {
	added, err := os.ReadFile(other)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	earlier, _ := os.ReadFile(path) // there is none if go test could load no ordinary package
	if len(earlier) > 0 {
		_, added, _ = bytes.Cut(added, []byte("\n"))
	}
	return os.WriteFile(path, append(earlier, added...), 0o666)
}
