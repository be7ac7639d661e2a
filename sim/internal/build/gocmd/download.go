package gocmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// defaultStallTimeout is how long a download may add nothing to the module cache. A module proxy
// can take a minute to answer for a large module that it has not cached.
const defaultStallTimeout = 2 * time.Minute

var (
	errDownloadStalled = errors.New("the download made no progress")
	errNotDownloaded   = errors.New("a module cannot be downloaded")
)

// IsDownloadFailure reports whether a go command has failed because it could not get a module or a toolchain.
func IsDownloadFailure(err error) bool {
	return errors.Is(err, errNotDownloaded) || errors.Is(err, errDownloadStalled)
}

// needsDownload matches the output of an offline go command that lacks a module, a module's go.mod
// or a toolchain. The group is the name and version of the download, if the output has them.
var needsDownload = regexp.MustCompile(`(?m)^go: downloading (.+)$|disabled by GOPROXY=off`)

// downloadSettings are the variables of the go environment that control downloads.
type downloadSettings struct{ GOPROXY, GONOPROXY, GOMODCACHE string }

// retryOnline repeats a go command whose offline attempt needed a download.
func (t *GoTool) retryOnline(args []string, offline goResult) goResult {
	if t.stalled != nil {
		return goResult{err: t.stalled}
	}
	settings, err := t.downloadSettings()
	if err != nil {
		return goResult{err: err}
	}
	if settings.GOPROXY == "off" && settings.GONOPROXY == "" { // the user has disabled downloads
		if offline.err != nil {
			offline.err = errNotDownloaded
		}
		return offline
	}
	if t.Progress != nil {
		fmt.Fprintf(t.Progress, "downloading %s to build %s\n", describeDownloads(offline.stderr), t.PackageDir())
	}
	load, compiles := loadOnly(args)
	r := t.runOnline(load, settings)
	if errors.Is(r.err, errDownloadStalled) {
		t.stalled = r.err
	}
	switch {
	case r.err == nil && compiles:
		return t.runOffline(args...)
	case r.err != nil && t.stalled == nil && needsDownload.Match(t.runOffline(load...).stderr):
		r.err = errNotDownloaded
	}
	return r
}

func (t *GoTool) downloadSettings() (s downloadSettings, err error) {
	installed := *t
	installed.toolchain = "local" // the toolchain that go.mod names may be the missing download
	out, err := installed.goCommand(t.context(), "env", "-json", "GOPROXY", "GONOPROXY", "GOMODCACHE").Output()
	if err != nil {
		return s, fmt.Errorf("read GOPROXY and GOMODCACHE: %w", err)
	}
	return s, json.Unmarshal(out, &s)
}

// describeDownloads names the downloads that an offline go command attempted.
func describeDownloads(stderr []byte) string {
	var names []string
	for _, m := range needsDownload.FindAllSubmatch(stderr, -1) {
		if len(m[1]) > 0 {
			names = append(names, string(m[1]))
		}
	}
	switch len(names) {
	case 0:
		return "Go modules"
	case 1:
		return names[0]
	}
	return slices.Min(names) + " and other Go modules"
}

// loadOnly converts a go command that compiles into one that loads the same packages, which
// downloads their modules. A compiler can work for minutes without a sign of progress, so it must
// not run under the stall timeout. Other commands are returned unchanged.
func loadOnly(args []string) (load []string, compiles bool) {
	if args[0] != "test" && args[0] != "build" {
		return args, false
	}
	load = []string{"list", "-deps", fmt.Sprint("-test=", args[0] == "test")}
	for _, arg := range args[1:] {
		if arg != "-c" && !strings.HasPrefix(arg, "-vet=") && !strings.HasPrefix(arg, "-o=") {
			load = append(load, arg)
		}
	}
	return load, true
}

// runOnline runs a go command with the user's proxy settings. It kills the command if the module
// cache does not change for the stall timeout.
func (t *GoTool) runOnline(args []string, settings downloadSettings) goResult {
	ctx, cancel := context.WithCancelCause(t.context())
	defer cancel(nil)
	timeout := cmp.Or(t.stallTimeout, defaultStallTimeout)
	go func() {
		ticker := time.NewTicker(timeout)
		defer ticker.Stop()
		if waitForStall(ctx, ticker.C, func() int64 { return int64(diskcache.SizeOf(filepath.Join(settings.GOMODCACHE, "cache"))) }) {
			cancel(errDownloadStalled)
		}
	}()
	var stdout, stderr bytes.Buffer
	cmd := t.goCommand(ctx, args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second // a git process that go started may keep the pipes open
	err := cmd.Run()
	if err != nil && errors.Is(context.Cause(ctx), errDownloadStalled) {
		err = fmt.Errorf("%s: %w for %v: check the network and `go env GOPROXY`, or run `go mod download` in %s and try again",
			t.PackageDir(), errDownloadStalled, timeout, t.ModuleDir())
	} else if errors.Is(err, exec.ErrWaitDelay) {
		err = nil // the command itself succeeded
	}
	// Without the progress lines, an error message starts with the cause.
	return goResult{stdout.Bytes(), downloadingLine.ReplaceAll(stderr.Bytes(), nil), err}
}

var downloadingLine = regexp.MustCompile(`(?m)^go: downloading .*\n`)

// waitForStall returns true when size has not changed between two ticks, and false when ctx ends.
func waitForStall(ctx context.Context, ticks <-chan time.Time, size func() int64) bool {
	for last := size(); ; {
		select {
		case <-ctx.Done():
			return false
		case <-ticks:
		}
		current := size()
		if current == last {
			return true
		}
		last = current
	}
}
