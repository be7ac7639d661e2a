package launch

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// GoCommand is the hidden command that calls Go.
const GoCommand = "test-go"

// shimScript stands in for the go command. It sets the session's variables again, because the user's command may clear them.
const shimScript = `#!/bin/sh
case $1 in test | vet | run | tool | -C*) export %s; exec %s %s "$@" ;; esac
exec %s "$@"
`

// wrap runs the user's command with the script first on its PATH.
func (p *process) wrap(ctx context.Context, command []string) (int, error) {
	realGo, err := exec.LookPath("go")
	if err != nil {
		return 0, fmt.Errorf("expected the go command on the PATH: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	dir := p.session.Path(session.ShimFolder)
	script := fmt.Sprintf(shimScript, shellword.Join(p.session.OwnVariables(self)), shellword.Quote(self), GoCommand, shellword.Quote(realGo))
	// go run puts the real go command first on the PATH of its program, which may be ginkgo.
	restore := fmt.Sprintf("#!/bin/sh\nPATH=%s:$PATH\nexec \"$@\"\n", shellword.Quote(dir))
	if err := cmp.Or(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700), os.WriteFile(p.withShim(), []byte(restore), 0o700)); err != nil {
		return 0, err
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return 0, fmt.Errorf("expected a command that runs tests after --, such as make test: %w", err)
	}
	stop, err := p.buildLog().follow(cmp.Or(p.BuildProgress, p.Stderr))
	if err != nil {
		return 0, err
	}
	defer stop()
	return p.Wait(ctx, p.Command(p.withShim(), command...))
}

// withShim returns the path of a script that runs its arguments with the shim first on the PATH.
func (p *process) withShim() string { return p.session.Path("with-shim") }

// Go stands in for the go command under the user's command, and returns the exit code.
func Go(ctx context.Context, args, env []string, streams console.Streams) (int, error) {
	s, ctx, err := session.Join(ctx)
	if err != nil {
		return 0, err
	}
	if args[0] == observeVerb {
		return observe(ctx, s, child.ProcessStarter{Streams: streams, Env: env}, args[1:])
	}
	p := &process{ProcessStarter: child.ProcessStarter{Streams: streams, Env: session.LeaveShim(env)}, session: s, isWrapped: true}
	verb, rest, err := enterFolder(args)
	if err != nil && slices.Contains(args, "test") { // the user's command may ignore the exit code
		_, unsaved := s.Begin(session.GoTests, session.GoTestRecord{HasEnded: true, Broken: true})
		err = errors.Join(err, unsaved)
	}
	if err != nil {
		return 0, err
	}
	args = rest
	switch verb {
	case "test":
		return p.goTest(ctx, args)
	case "vet":
		return p.goVet(ctx, args)
	case "run":
		args = append([]string{"-exec='" + p.withShim() + "'"}, args...)
	case "tool":
		if path, rest := p.findTool(ctx, args); path != "" {
			p.Env = append(p.Env, "GOROOT="+child.GoEnv(ctx, "GOROOT")) // as go tool does
			return p.Wait(ctx, p.Command(p.withShim(), append([]string{path}, rest...)...))
		}
	}
	return p.Wait(ctx, p.Command("go", append([]string{verb}, args...)...))
}

// enterFolder carries out the flag -C, which may precede or follow the verb of a go command.
func enterFolder(args []string) (verb string, rest []string, err error) {
	args, err = goargs.ChangeDirectory(args)
	if err != nil {
		return "", nil, err
	}
	if len(args) == 0 {
		return "", nil, errors.New("go -C: expected a command such as test after the folder, found none")
	}
	rest, err = goargs.ChangeDirectory(args[1:])
	return args[0], rest, err
}

// findTool builds the program of a go tool command, which changes the PATH as go run does. It returns the program and its
// arguments, or "" to leave the command to go tool.
func (p *process) findTool(ctx context.Context, args []string) (path string, rest []string) {
	name := 0
	for ; name < len(args) && strings.HasPrefix(args[name], "-"); name++ {
		if slices.Contains(goargs.ValueFlags, strings.TrimLeft(args[name], "-")) {
			name++
		}
	}
	if name >= len(args) || slices.Contains(args[:name], "-n") {
		return "", nil
	}
	for range 2 { // the first build of a tool prints a temporary path
		var out bytes.Buffer
		cmd := p.Command("go", append([]string{"tool", "-n"}, args[:name+1]...)...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, &out, nil
		if code, err := p.Wait(ctx, cmd); code != 0 || err != nil {
			break
		}
		if path, err := exec.LookPath(strings.TrimSpace(out.String())); err == nil {
			return path, args[name+1:]
		}
	}
	return "", nil
}
