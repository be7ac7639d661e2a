//go:build tools

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// checkoutDir is absolute, because tests change the working directory.
var checkoutDir, _ = filepath.Abs("../../..")

const (
	// lostCreate fails with the mistake "half", whose retry assumes that the ConfigMap exists.
	lostCreate = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: lost-create}
given:
  crds: [config/crd]
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: widgets}}]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 30s
    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: example, namespace: default}, spec: {size: 1}}
schedule: [{point: '` + failedCreate + `', status: 500}]
until: 1m
expect: [{name: complete, eventually: 'configmap("default/example-0") != null', within: 50s}]
`
	failedCreate = "operator: create ConfigMap default/example-0 #1"

	operatorProject = `apiVersion: vmreplay/v1alpha1
kind: Project
trees: [{name: operator, dir: ., package: ./cmd, main: {args: [-mistake=half], namespace: widgets, certificates: [/certs]}}]
`
)

// enterOperator changes to a copy of fixtures/examples/operator in which lost-create.yaml fails.
func enterOperator(t *testing.T) *repository {
	t.Helper()
	clitest.UsePinnedDelve(t, checkoutDir)
	r := newRepository(t, "half")
	r.write("lost-create.yaml", lostCreate)
	r.write("vmreplay.yaml", operatorProject)
	t.Chdir(r.dir)
	return r
}

// A debugger is vmreplay debug in a process of its own.
type debugger struct {
	t      *testing.T
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	output string // what has been read so far
}

func startDebugger(t *testing.T, args ...string) *debugger {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	// If Delve does not stop where it should, it waits for a command, and the test for its output. The limit allows for a build.
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	d := &debugger{t: t, cmd: exec.CommandContext(ctx, self, append([]string{"debug"}, args...)...)}
	d.cmd.Cancel = func() error { return d.cmd.Process.Signal(syscall.SIGTERM) }
	in, inErr := d.cmd.StdinPipe()
	out, outErr := d.cmd.StdoutPipe()
	d.cmd.Stderr = d.cmd.Stdout
	if err := errors.Join(inErr, outErr, d.cmd.Start()); err != nil {
		t.Fatal(err)
	}
	d.in, d.out = in, bufio.NewReader(out)
	return d
}

// await reads the output up to a line that contains text, and returns the rest of that line.
func (d *debugger) await(text string) string {
	d.t.Helper()
	for {
		line, err := d.out.ReadString('\n')
		d.output += line
		if _, rest, found := strings.Cut(line, text); found {
			return strings.TrimSpace(rest)
		}
		if err != nil {
			d.t.Fatalf("want %q in\n%s", text, d.output)
		}
	}
}

// finish types commands, and checks the exit code and that the whole output contains the texts.
func (d *debugger) finish(commands string, code int, texts ...string) string {
	d.t.Helper()
	io.WriteString(d.in, commands)
	d.in.Close()
	rest, _ := io.ReadAll(d.out)
	d.output += string(rest)
	if d.cmd.Wait(); d.cmd.ProcessState.ExitCode() != code {
		d.t.Fatalf("want exit code %d, got %v\n%s", code, d.cmd.ProcessState, d.output)
	}
	for _, text := range texts {
		if !strings.Contains(d.output, text) {
			d.t.Errorf("want %q in\n%s", text, d.output)
		}
	}
	return d.output
}

func assertGone(t *testing.T, pid int) {
	t.Helper()
	if err := syscall.Kill(pid, 0); pid <= 0 || !errors.Is(err, syscall.ESRCH) {
		t.Errorf("want no process %d, got %v", pid, err)
	}
}

// All sessions share one folder, because a build for the debugger holds absolute paths.
func TestDebugMainFunction(t *testing.T) {
	r := enterOperator(t)
	id := lineAfter(t, expect(t, strings.Fields("explore lost-create.yaml --budget 1 --jobs 1"), exitFailed), replayLabel+"vmreplay run ")
	moveEveryLine(r)
	timeline := expect(t, []string{"show", "lost-create.yaml", "--steps", "--points"}, exitFailed)
	sameHash := "The run ended with hash " + lineAfter(t, timeline, " steps, hash ") + ", as it does without a debugger."
	number := regexp.MustCompile(`(\d+) +\S+ +` + failedCreate).FindStringSubmatch(timeline)
	if number == nil {
		t.Fatalf("want a numbered %q in\n%s", failedCreate, timeline)
	}

	// This session pauses for longer than the watchdogs of child and parent wait. The other sessions run meanwhile.
	paused := startDebugger(t, "lost-create.yaml")
	paused.await("func (o *operator) reconcile(key string) error {")
	pauseEnds := time.After(9 * time.Second)

	for name, at := range map[string]string{"stops where a numbered step returns": number[1], "stops where a named step returns": failedCreate} {
		t.Run(name, func(t *testing.T) {
			startDebugger(t, "lost-create.yaml", "--at", at).finish("print method + path\nquit\nn\n", exitOK,
				"Stopping where step "+number[1], `"POST/api/v1/namespaces/default/configmaps"`, sameHash)
		})
	}
	t.Run("serves an editor a finding whose code has moved, until Ctrl-C", func(t *testing.T) {
		d := startDebugger(t, id, "--listen", "localhost:0")
		e, goroutine := connectEditor(d)
		top := e.request("stackTrace", fmt.Sprintf(`{"threadId": %d}`, goroutine), "stackTrace").StackFrames[0]
		if !strings.HasSuffix(top.Name, ".reconcile") || !strings.HasSuffix(top.Source.Path, "/my operator/cmd/widgets.go") {
			t.Errorf("want a stop in reconcile, in the repository's cmd/widgets.go, got %+v", top)
		}
		if got := e.request("evaluate", fmt.Sprintf(`{"expression": "key", "frameId": %d}`, top.ID), "evaluate").Result; got != `"default/example"` {
			t.Errorf("want the Widget's key, got %s", got)
		}
		d.cmd.Process.Signal(os.Interrupt)
		d.finish("", exitOK, "has changed since finding "+id+" was saved", "The session ended before the run did.")
		if _, err := net.Dial("tcp", e.conn.RemoteAddr().String()); err == nil {
			t.Error("want no server after Ctrl-C, got a connection")
		}
	})
	t.Run("reports a run that the user changes", func(t *testing.T) {
		startDebugger(t, "lost-create.yaml").finish("set o.mistake = \"\"\ncontinue\nquit\n", exitInconclusive, "and without a debugger with")
	})
	t.Run("stops in the process that follows a crash", func(t *testing.T) {
		r.write("crash.yaml", strings.NewReplacer("lost-create", "crash", "status: 500", "crash: before").Replace(lostCreate))
		// The killed process has a key in its queue, which it reconciles at once.
		out := startDebugger(t, "crash.yaml").finish("quit\nn\n", exitOK, "as it does without a debugger")
		if at := lineAfter(t, out, "  Time   "); strings.HasPrefix(at, "30.") {
			t.Errorf("want a stop after the new process has waited for its caches, got one at %s", at)
		}
	})
	t.Run("stops in a first reconcile that panics, and quitting ends the controller", func(t *testing.T) {
		r.replace("vmreplay.yaml", "-mistake=half", "-mistake=trusts")
		defer r.replace("vmreplay.yaml", "-mistake=trusts", "-mistake=half")
		out := startDebugger(t, "lost-create.yaml").finish("print key\ntarget list\nquit\ny\n", exitOK,
			"before the check no-panic fails", `(dlv) "default/example"`, "The session ended before the run did.")
		pid, _ := strconv.Atoi(strings.Fields(lineAfter(t, out, "(dlv) * "))[0])
		assertGone(t, pid)
	})

	// The retry finds the status and no parts.
	const commands = "print key\nnext\nnext\nprint len(parts) == 0 && len(w.Status) == 1\ncontinue\nquit\n"
	<-pauseEnds
	paused.finish(commands, exitOK, "the first reconcile after step "+number[1], "./cmd/widgets.go:", `(dlv) "default/example"`, "(dlv) true",
		"operator logs info: ", sameHash)

	t.Run("bad input", func(t *testing.T) {
		debug := func(text string, flags ...string) {
			t.Helper()
			expect(t, append([]string{"debug", "lost-create.yaml"}, flags...), exitBadInput, text)
		}
		debug("--at: expected a step from 1 to ", "--at", "9999")
		debug(`(did you mean "`+failedCreate+`"?)`, "--at", strings.Replace(failedCreate, "create", "creat", 1))
		debug("--listen: expected a loopback address", "--listen", "2345")
		expect(t, []string{"debug", "scenarios/ovn/target-pod-not-created.yaml", "--variant", "none"}, exitBadInput, "found only built-in models", "vmreplay show --code")

		clitest.UseDelve(t, `echo 'Version: 1.24.2'`)
		debug("found 1.24.2: update it with: go install")
		clitest.UseDelve(t, `[ "$1" = version ] && echo 'Version: 1.99.0' || { echo 'operation not permitted'; exit 1; }`)
		debug("cannot debug the controller's process: it has exited\noperation not permitted")

		r.replace("vmreplay.yaml", "-mistake=half", "-mistake=")
		debug("expected a run that fails, found that the controller passes every check: the bug may be fixed")
		r.replace("lost-create.yaml", "example-0 #1", "example-0 #5")
		debug("the code has changed, and the run no longer reaches operator: create ConfigMap default/example-0 #5")
		r.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
		debug("because the controller does not build")

		t.Setenv("PATH", t.TempDir())
		debug("expected Delve's command dlv on the PATH, found none")
	})
}

const (
	widgetsBinding = `package widgets

import (
	"context"
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestBinding(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"widgets": func(ctx context.Context, env *lockstep.Env) error {
		defer fmt.Println("the controller has returned")
		return Start(ctx, env.Transport())
	}})
}
`

	// staleCache makes fixtures/examples/widgets create a second ConfigMap.
	staleCache = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: stale-cache}
given: {crds: [crd]}
controllers: [{name: widgets, type: tree}]
timeline:
  - at: 1s
    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: one, namespace: default}, spec: {size: 1}}
schedule: [{point: 'widgets: deliver ConfigMap default/one-ld4jf ADDED #1', delay: 5ms}]
until: 1m
expect: [{name: one-part, atMost: [{count: 1, kind: ConfigMap, under: Widget}]}]
`
)

// An editor is a client of the Debug Adapter Protocol.
type editor struct {
	t    *testing.T
	conn net.Conn
	in   *textproto.Reader
}

// A dapBody has the fields of DAP's events and responses that the tests read.
type dapBody struct {
	ThreadID    int
	Result      string
	StackFrames []struct {
		ID     int
		Name   string
		Source struct{ Path string }
	}
}

// request sends a request, and returns the body of the first response or event with the given name.
func (e *editor) request(command, arguments, until string) dapBody {
	e.t.Helper()
	text := fmt.Sprintf(`{"seq": 1, "type": "request", "command": %q, "arguments": %s}`, command, arguments)
	fmt.Fprintf(e.conn, "Content-Length: %d\r\n\r\n%s", len(text), text)
	for {
		header, err := e.in.ReadMIMEHeader()
		if err != nil {
			e.t.Fatalf("%s: %v", command, err)
		}
		size, _ := strconv.Atoi(header.Get("Content-Length"))
		content := make([]byte, size)
		var message struct {
			Type, Command, Event string
			Success              bool
			Body                 dapBody
		}
		if _, err := io.ReadFull(e.in.R, content); err != nil || json.Unmarshal(content, &message) != nil || message.Type == "response" && !message.Success {
			e.t.Fatalf("%s: %v: %s", command, err, content)
		}
		if message.Command == until || message.Event == until {
			return message.Body
		}
	}
}

// connectEditor attaches as VS Code does, and returns the goroutine that stops.
func connectEditor(d *debugger) (_ *editor, goroutine int) {
	d.t.Helper()
	address, _, _ := strings.Cut(d.await("Connect your editor to Delve at "), ". ")
	conn, err := net.Dial("tcp", address)
	if err != nil {
		d.t.Fatal(err)
	}
	d.t.Cleanup(func() { conn.Close() })
	e := &editor{d.t, conn, textproto.NewReader(bufio.NewReader(conn))}
	e.request("initialize", `{"adapterID": "go", "pathFormat": "path", "linesStartAt1": true, "columnsStartAt1": true}`, "initialize")
	e.request("attach", `{"mode": "remote"}`, "attach")
	return e, e.request("configurationDone", `{}`, "stopped").ThreadID
}

func TestDebugBindingInEditor(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestDebugMainFunction serves an editor without a binding")
	}
	clitest.UsePinnedDelve(t, checkoutDir)
	shareBuildCache(t)
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err := errors.Join(err, os.CopyFS(dir, os.DirFS("../../../fixtures/examples/widgets")), os.CopyFS(filepath.Join(dir, "crd"), os.DirFS("../../../fixtures/examples/operator/config/crd"))); err != nil {
		t.Fatal(err)
	}
	write(t, dir, map[string]string{"binding.go.txt": widgetsBinding, "stale-cache.yaml": staleCache})
	t.Chdir(dir)
	args := []string{"stale-cache.yaml", "--tree", ".", "--binding", "binding.go.txt", "--listen", "localhost:0"}

	d := startDebugger(t, args...)
	e, goroutine := connectEditor(d)
	frames := e.request("stackTrace", fmt.Sprintf(`{"threadId": %d}`, goroutine), "stackTrace").StackFrames
	for i, file := range []string{"widgets.go", "widgets.go", "binding.go.txt"} {
		if got, want := frames[i].Source.Path, filepath.Join(dir, file); got != want || !strings.HasSuffix(frames[0].Name, ".complete") {
			t.Errorf("frame %d: want %s, below complete, got %+v", i, want, frames)
		}
	}
	// Only the second reconcile sees the status that the first has written.
	if got := e.request("evaluate", fmt.Sprintf(`{"expression": "len(w.Status)", "frameId": %d}`, frames[0].ID), "evaluate").Result; !strings.HasPrefix(got, "1") {
		t.Errorf("want one field in the Widget's status, got %s", got)
	}
	e.request("continue", fmt.Sprintf(`{"threadId": %d}`, goroutine), "terminated")
	d.finish("", exitOK, "which violates the check one-part", "the controller has returned", "as it does without a debugger")

	d = startDebugger(t, args...)
	e, _ = connectEditor(d)
	d.cmd.Process.Signal(os.Interrupt)
	d.finish("", exitOK, "The session ended before the run did.")
	if _, err := net.Dial("tcp", e.conn.RemoteAddr().String()); err == nil {
		t.Error("want no server after Ctrl-C, got a connection")
	}
}
