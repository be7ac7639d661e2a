package gocmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// missingJSONv2 matches the go command's error for packages that Go 1.25 and 1.26 provide only
// with GOEXPERIMENT=jsonv2.
var missingJSONv2 = regexp.MustCompile(`encoding/json/(v2|jsontext): build constraints exclude all Go files`)

// diskFull matches a line in which the go command or one of its tools reports a full disk.
var diskFull = regexp.MustCompile(`(?im)^.*: (no space left on device|dis[ck] quota exceeded)$`)

// A diskFullError is such a line.
type diskFullError string

func (e diskFullError) Error() string { return string(e) }
func (diskFullError) Unwrap() error   { return syscall.ENOSPC }

// Command returns a go command that the caller runs, with the user's settings for downloads.
func (t *GoTool) Command(args ...string) *exec.Cmd { return t.goCommand(t.context(), args...) }

// goCommand returns a go command that runs in PackageDir. It inherits the user's
// environment, so GOFLAGS, GOTOOLCHAIN, GOWORK and the rest keep their meaning. GOGC defaults to
// 400, which saves a fifth of the compile time.
func (t *GoTool) goCommand(ctx context.Context, args ...string) *exec.Cmd {
	program := "go"
	// To stamp a program, the go command runs git status, which otherwise rewrites the index of the user's repository.
	overrides := []string{"GIT_OPTIONAL_LOCKS=0"}
	if t.goroot != "" {
		program = filepath.Join(t.goroot, "bin", "go")
		overrides = append(overrides, "GOROOT="+t.goroot, "GOTOOLCHAIN=local")
	} else if t.toolchain != "" {
		overrides = append(overrides, "GOTOOLCHAIN="+t.toolchain)
	}
	if t.workFile != "" {
		overrides = append(overrides, "GOWORK="+t.workFile)
	}
	if t.experiment != "" {
		overrides = append(overrides, "GOEXPERIMENT="+strings.Trim(cmp.Or(t.goEnv["GOEXPERIMENT"], os.Getenv("GOEXPERIMENT"))+","+t.experiment, ","))
	}
	cmd := exec.CommandContext(ctx, program, args...)
	proctree.Bind(cmd)
	cmd.Dir = t.PackageDir()
	cmd.Env = slices.Concat([]string{"GOGC=400"}, cmd.Environ(), overrides)
	return cmd
}

// A goResult is the outcome of a go command.
type goResult struct {
	stdout, stderr []byte
	err            error
}

// OfflineCommand returns a go command with module and toolchain downloads disabled.
func (t *GoTool) OfflineCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := t.goCommand(ctx, args...)
	cmd.Env = append(cmd.Env, "GOPROXY=off", "GONOPROXY=none")
	return cmd
}

func (t *GoTool) runOffline(args ...string) goResult {
	cmd := t.OfflineCommand(t.context(), args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	return goResult{stdout.Bytes(), stderr.Bytes(), err}
}

// Run runs a go command and returns its standard output. The error holds the first lines of its
// standard error. The command runs offline first, so that every download is announced and has a
// timeout.
func (t *GoTool) Run(args ...string) ([]byte, error) {
	r := t.runOffline(args...)
	if needsDownload.Match(r.stderr) && !t.staysOffline {
		r = t.retryOnline(args, r)
	}
	if r.err == nil {
		return r.stdout, nil
	}
	if errors.Is(r.err, errDownloadStalled) {
		return nil, r.err
	}
	if line := diskFull.Find(r.stderr); line != nil {
		return nil, diskcache.ExplainFull(fmt.Errorf("go %s in %s: %w", args[0], t.PackageDir(), diskFullError(line)))
	}
	if t.experiment == "" && missingJSONv2.Match(r.stderr) {
		t.experiment = "jsonv2" // the project's own build must be setting this GOEXPERIMENT too
		return t.Run(args...)
	}
	err := fmt.Errorf("go %s in %s:\n%s", args[0], t.PackageDir(), FirstLines(string(r.stderr), r.err))
	if errors.Is(r.err, errNotDownloaded) {
		err = fmt.Errorf("%w\n%w: make `go mod download` pass in %s. A private module needs GOPRIVATE and access to its repository. "+
			"Otherwise, replace it with a copy that you have, or check out a revision that does not need it", err, r.err, t.ModuleDir())
	}
	return nil, err
}

// maxErrorLines limits how much of another program's output an error repeats.
const maxErrorLines = 12

// FirstLines returns the first lines of a program's output, or err's text if there was no output.
func FirstLines(out string, err error) string {
	out = strings.TrimSpace(out)
	if out == "" {
		return err.Error()
	}
	lines := strings.Split(out, "\n")
	if more := len(lines) - maxErrorLines; more > 0 {
		lines = append(lines[:maxErrorLines], fmt.Sprintf("... and %d more lines", more))
	}
	return strings.Join(lines, "\n")
}
