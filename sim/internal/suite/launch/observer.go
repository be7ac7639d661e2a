package launch

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file records the runs of ordinary test binaries that the user's command starts by itself. ginkgo builds each package
// with go test -c and then runs the result, so in "ginkgo -r | tee log" no exit code would reach vmreplay.

const (
	// observeVerb is the first argument of GoCommand when a test binary starts it.
	observeVerb = "vmreplay-observe"
	// envObserved tells a test binary that its run is being recorded. The processes that its tests start inherit the variable,
	// because a test may expect one of them to fail.
	envObserved = "VMREPLAY_TEST_OBSERVED"
	// observerName is the name of the file that a package gains.
	observerName = "vmreplay_observer_test.go"
)

// observerSource makes a binary replace itself with vmreplay, which starts the binary again and waits for it. Outside a session
// it does nothing, so a binary that the user keeps still works. The imports have names that no declaration of the package has.
const observerSource = `package %s_test

import (
	vmreplayos "os"
	vmreplaysyscall "syscall"
)

func init() {
	host := vmreplayos.Getenv(%q)
	binary, err := vmreplayos.Executable()
	if host == "" || err != nil || vmreplayos.Getenv(%q) != "" {
		return
	}
	args := append([]string{host, %q, %q, binary}, vmreplayos.Args...)
	panic(vmreplaysyscall.Exec(host, args, vmreplayos.Environ()))
}
`

// observerFiles returns the files for the ordinary packages of a go test -c, and the number of packages that cannot get one.
func observerFiles(g goargs.GoTestArgs, all []packages.GoListEntry, s packages.PackageSelection) (files map[string][]byte, unobserved int) {
	// A debugger would lose its process, and the go command takes only one overlay.
	isPossible := !g.HasAny("gcflags", "overlay") && cmp.Or(os.Getenv("GOOS"), runtime.GOOS) == runtime.GOOS
	files = map[string][]byte{}
	for _, l := range all {
		if !slices.Contains(s.Ordinary, l.ImportPath) && !slices.Contains(s.OnRealEnvtest, l.ImportPath) {
			continue
		}
		isDownloaded := strings.Contains(l.Dir, "@v") // no overlay may change the module cache
		if !isPossible || isDownloaded || l.ImportPath == goargs.PackageOfFiles {
			unobserved++
			continue
		}
		name := strings.TrimSuffix(l.Name, "_test")
		files[filepath.Join(l.Dir, observerName)] = fmt.Appendf(nil, observerSource, name, wire.EnvHost, envObserved, GoCommand, observeVerb)
	}
	return files, unobserved
}

// withObserver adds the files of process.observed to a build with stock Go.
func (p *process) withObserver(b *goBuild) (*goBuild, error) {
	if len(p.observed) == 0 {
		return b, nil
	}
	dir, err := os.MkdirTemp(p.session.Path(""), "overlay")
	if err != nil {
		return nil, err
	}
	overlay := struct{ Replace map[string]string }{Replace: map[string]string{}}
	for path, text := range p.observed {
		replacement := filepath.Join(dir, strconv.Itoa(len(overlay.Replace)))
		overlay.Replace[path] = replacement
		if err := os.WriteFile(replacement, text, 0o600); err != nil {
			return nil, err
		}
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "overlay.json")
	b.flags = append(b.flags, "-overlay="+path)
	return b, os.WriteFile(path, text, 0o600)
}

// observe runs an ordinary test binary unchanged, and records its exit code. args holds its path, and then its own os.Args.
func observe(ctx context.Context, s *session.TestSession, start child.ProcessStarter, args []string) (int, error) {
	if len(args) < 2 {
		return 0, fmt.Errorf("%s: expected a test binary and its arguments, found %q", observeVerb, args)
	}
	var record session.OrdinaryRecord
	var undescribed error
	record.BinaryStart, undescribed = s.DescribeStart(args[0], args[2:], start.Env)
	file, err := s.Begin(session.OrdinaryRuns, record)
	if err := cmp.Or(undescribed, err); err != nil {
		return 0, err
	}
	cmd := start.Command(args[0])
	cmd.Args = args[1:]
	cmd.Env = append(slices.Clip(start.Env), envObserved+"=1")
	record.ExitCode, err = start.Wait(ctx, cmd)
	if err != nil {
		return 0, err
	}
	record.HasEnded = true
	return record.ExitCode, file.Replace(record)
}
