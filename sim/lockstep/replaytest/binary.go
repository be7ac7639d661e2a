package replaytest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// The import paths of the vmreplay command and of this package.
const (
	commandPath = "github.com/vmreplay/vmreplay/sim/cmd/vmreplay"
	packagePath = "github.com/vmreplay/vmreplay/sim/lockstep/replaytest"
)

// defaultInstallTimeout limits the download and build of vmreplay. A first build takes about
// 9 minutes on two cores. The environment variable envInstallTimeout overrides it.
const (
	defaultInstallTimeout = 20 * time.Minute
	envInstallTimeout     = "VMREPLAY_INSTALL_TIMEOUT"
)

const installAdvice = "install vmreplay on the PATH, or set VMREPLAY to its path"

// findBinary returns the path of the vmreplay command: the value of VMREPLAY, else the one on
// the PATH, else one that it builds into dir, at the version of this package. It writes a
// notice before it lets the go command use the network.
func findBinary(ctx context.Context, dir string, notices io.Writer) (string, error) {
	if path := os.Getenv("VMREPLAY"); path != "" {
		return path, nil
	}
	if path, err := exec.LookPath("vmreplay"); err == nil {
		return path, nil
	}
	timeout, err := installTimeout()
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	target, err := buildTarget(ctx)
	if err != nil {
		return "", err
	}
	fmt.Fprintf(notices, "replaytest: vmreplay is not on the PATH; building %s. This uses the network (GOPROXY) and times out after %s.\n", target, timeout)

	// Unlike go install, go run keeps the linked binary in the build cache. With -exec cp it
	// copies the binary instead of starting it, so the timeout does not apply to the scenario.
	path := filepath.Join(dir, "vmreplay")
	_, err = runGo(ctx, "run", "-exec", "cp", target, path)
	switch {
	case err == nil:
		return path, nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return "", fmt.Errorf("building %s timed out after %s: raise %s, %s", target, timeout, envInstallTimeout, installAdvice)
	}
	return "", fmt.Errorf("cannot build %s: %s: %w", target, installAdvice, err)
}

func installTimeout() (time.Duration, error) {
	text := os.Getenv(envInstallTimeout)
	if text == "" {
		return defaultInstallTimeout, nil
	}
	timeout, err := time.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return 0, fmt.Errorf("%s: expected a duration such as 45m, found %q", envInstallTimeout, text)
	}
	return timeout, nil
}

// buildTarget returns the argument of go run for the vmreplay version that matches this package.
func buildTarget(ctx context.Context) (string, error) {
	version, err := runGo(ctx, "list", "-f", "{{with .Module}}{{.Version}}{{end}}", packagePath)
	switch {
	case err != nil:
		return "", fmt.Errorf("vmreplay is not on the PATH, and the go command cannot determine which version to build: %s: %w", installAdvice, err)
	case version == "": // the test is in vmreplay's own repository
		return commandPath, nil
	case version == "v0.0.0" || version == "v0.0.0-00010101000000-000000000000": // placeholders for a replaced module
		return "", fmt.Errorf("vmreplay is not on the PATH, and replaytest is a local copy with no version to download: %s", installAdvice)
	}
	return commandPath + "@" + version, nil
}

// runGo runs the go command and returns its standard output. An error includes its standard error.
func runGo(ctx context.Context, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second // its child processes may keep the pipes open after a timeout
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
