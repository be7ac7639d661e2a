package gotest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
)

// This file runs a command that has both ordinary tests and suites. One go test cannot run both, because only the suites
// link the simulation and the replacement of fsnotify, and only ordinary tests may come from Go's test cache.

// testBoth prints the results of the ordinary tests, and then those of the suites.
func (p *process) testBoth(ctx context.Context, plain, simulated goArgs, s selection, record *invocation) (int, error) {
	ownProfile := filepath.Join(p.session.dir, "coverage-"+strconv.Itoa(os.Getpid()))
	if plain.hasAny("coverprofile") {
		simulated = simulated.with("coverprofile", ownProfile)
		defer os.Remove(ownProfile)
	}
	// The first builds follow each other, because two go commands at once would each compile the packages that they share.
	prepared, unprepared := p.prepareSuites(ctx, simulated, s)
	if unprepared == nil {
		defer prepared.done()
	}
	ordinary := p.ordinaryBuild(ctx, plain, s)
	defer ordinary.done()

	var ofSuites invocation
	finishSuites := func() (int, error) { return p.runSuites(ctx, prepared, &ofSuites) }
	if unprepared == nil && ordinary.builder != nil && mayOverlap(plain, s) {
		running := p.startSuites(ctx, prepared, &ofSuites)
		defer running.stop()
		finishSuites = running.finish
	}
	code, err := p.testOrdinary(ctx, ordinary, plain, record)
	if ctx.Err() != nil && unprepared == nil {
		_, _ = finishSuites() // this prints what the suites have reached, and starts none
	}
	if err := cmp.Or(err, unprepared); err != nil {
		return 0, err
	}
	if code > 1 || code == 1 && plain.hasAny("failfast") {
		return code, nil
	}
	second, err := finishSuites()
	if err != nil {
		return 0, err
	}
	record.Broken = record.Broken || ofSuites.Broken
	code = max(code, second)
	if code == 0 && p.filterSelectsNoSuite(plain, record) && !p.selectsAny(ctx, ordinary, plain) {
		record.EmptyFilter = plain.inEffect("run", "skip")
	}
	return code, appendCoverage(coverProfile(plain), ownProfile)
}

// mayOverlap reports whether the suites may run during the ordinary tests. Two commands cannot share the limit of -p, and
// the start of real envtest has a timeout that more load could exceed.
func mayOverlap(g goArgs, s selection) bool {
	return !g.hasAny("p", "failfast", "c", "o") && len(s.onRealEnvtest)+len(s.broken) == 0 && runtime.GOMAXPROCS(0) > 1
}

// runningSuites is a go test command whose output is held back.
type runningSuites struct {
	stdout, stderr heldOutput
	cancel         func()
	ended          sync.WaitGroup
	code           int
	err            error
}

func (p *process) startSuites(ctx context.Context, prepared *preparedSuites, record *invocation) *runningSuites {
	ctx, cancel := context.WithCancel(ctx)
	r := &runningSuites{stdout: heldOutput{w: p.Stdout}, stderr: heldOutput{w: p.Stderr}, cancel: cancel}
	held := *p
	held.Stdout = &r.stdout
	held.Stderr = &r.stderr
	r.ended.Go(func() { r.code, r.err = held.runSuites(ctx, prepared, record) })
	return r
}

// finish prints the output, and waits for the exit code.
func (r *runningSuites) finish() (int, error) {
	r.stderr.release()
	r.stdout.release()
	r.ended.Wait()
	return r.code, r.err
}

// stop ends the command, if it still runs.
func (r *runningSuites) stop() {
	r.cancel()
	r.ended.Wait()
}

// A heldOutput keeps what is written until it is released. It ignores the errors of w, as go test does.
type heldOutput struct {
	mu         sync.Mutex
	w          io.Writer
	kept       bytes.Buffer
	isReleased bool
}

func (h *heldOutput) Write(text []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.isReleased {
		return h.kept.Write(text)
	}
	_, _ = h.w.Write(text)
	return len(text), nil
}

func (h *heldOutput) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.isReleased = true
	_, _ = h.kept.WriteTo(h.w)
}

func coverProfile(g goArgs) string {
	path := g.value("coverprofile")
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(g.value("outputdir"), path)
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
