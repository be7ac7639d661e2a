package checkout

import (
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A machine holds the scratch files and loopback listeners that testdata/reaching tries to reach.
type machine struct {
	dir     string
	env     map[string]string // tells the operator where they are
	sockets []syscall.Conn
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	files := map[string]string{"kubeconfig": "secret", "home/.kube/config": "secret", "victim": "old"}
	for _, dir := range []string{"early/", "early/root/", "late/", "late/root/"} {
		for _, name := range "abcdefgh" {
			files[dir+string(name)] = "old"
		}
	}
	for _, name := range []string{"a", "b", "c", "p/file", "q/file", "r/file", "s/file"} {
		files["both/"+name] = "old"
	}
	m := &machine{dir: testfiles.New(t, files)}
	inDev, err := os.MkdirTemp("/dev/shm", "vmreplay") // its short path also fits a socket's address
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(inDev) })
	m.env = map[string]string{"SCRATCH": m.dir, "IN_DEV": inDev + "/file", "TEST_PID": strconv.Itoa(os.Getpid()), "PASSED_TOKEN": "the pod's"}
	for network, address := range map[string]string{"tcp": "127.0.0.1:0", "unix": inDev + "/stream"} {
		l, err := net.Listen(network, address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		m.env[strings.ToUpper(network)], m.sockets = l.Addr().String(), append(m.sockets, l.(syscall.Conn))
	}
	for network, address := range map[string]string{"udp": "127.0.0.1:0", "unixgram": inDev + "/datagrams"} {
		c, err := net.ListenPacket(network, address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		m.env[strings.ToUpper(network)], m.sockets = c.LocalAddr().String(), append(m.sockets, c.(syscall.Conn))
	}
	return m
}

// state describes each file, and each socket that has a connection or a datagram waiting.
func (m *machine) state(t *testing.T) (lines []string) {
	t.Helper()
	for _, dir := range []string{m.dir, filepath.Dir(m.env["IN_DEV"])} {
		err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
			if err == nil { // any change to a file sets its ctime
				lines = append(lines, fmt.Sprint(path, info.Size(), info.Mode(), info.Sys().(*syscall.Stat_t).Ctim))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, socket := range m.sockets {
		raw, err := socket.SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		raw.Control(func(fd uintptr) {
			_, _, noConnection := syscall.Accept(int(fd))
			_, _, noDatagram := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_DONTWAIT)
			if noConnection == nil || noDatagram == nil {
				lines = append(lines, fmt.Sprintf("%T was reached", socket))
			}
		})
	}
	return lines
}

// asRootOfNamespace starts a process in which the limits below /proc/sys/user are its own.
func asRootOfNamespace() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{
		Setpgid: true, Cloneflags: syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}, GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
}

// envMountOn makes the test binary mount a file system on the folder that it names, and exit.
const envMountOn = "TEST_MOUNT_ON"

func init() {
	if dir := os.Getenv(envMountOn); dir != "" {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, ""); err != nil {
			fmt.Print(err)
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// allowsMounts reports whether a process can mount in namespaces of its own. On Ubuntu 24.04, AppArmor lets a
// user create the namespaces, and then denies every privilege in them.
func allowsMounts(t *testing.T) bool {
	t.Helper()
	cmd := exec.Command("/proc/self/exe")
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), envMountOn+"="+t.TempDir()), asRootOfNamespace()
	cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWNS
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Logf("cannot mount in a user namespace on this machine: %v: %s", err, out)
	}
	return err == nil
}

// TestIsolation builds testdata/reaching once, for all its cases.
func TestIsolation(t *testing.T) {
	files := map[string]string{"go.mod": "module operator.example\n\ngo 1.25\n"}
	sources, _ := filepath.Glob("testdata/reaching/*.go")
	for _, path := range sources {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(path)] = string(text)
	}
	m, log, mounts := newMachine(t), &isolation.UsageLog{}, allowsMounts(t)
	keepGoSettings(t)
	for name, value := range map[string]string{
		"HOME": m.dir + "/home", "KUBECONFIG": m.dir + "/kubeconfig",
		"CLOUD_TOKEN": "the user's", "PASSED_TOKEN": "the user's", "SHELL_SETTING": "on", "UNREAD_SETTING": "on",
	} {
		t.Setenv(name, value)
	}
	config := Config{Tree: Tree{Dir: testfiles.New(t, files), Package: "."}, Cache: t.TempDir()}
	operator := func(t *testing.T, programs isolation.Programs, env map[string]string) *Subject {
		t.Helper()
		config.Main, config.Isolation = &agent.Pod{Env: env}, isolation.Settings{Programs: programs, Log: log}
		s := open(t, config)
		if err := s.Build(s.Sets); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { log.Close() })
		return s
	}

	t.Run("nothing is touched", func(t *testing.T) {
		policies := []isolation.Programs{isolation.Refused}
		if mounts { // otherwise the case "no namespaces" describes this machine
			policies = append(policies, isolation.Isolated)
		}
		before := m.state(t)
		for _, programs := range policies {
			s := operator(t, programs, m.env)
			first, second := logOf(t, s, ""), logOf(t, s, "")
			problems := slices.DeleteFunc(slices.Clone(first), func(line string) bool { return strings.HasPrefix(line, "CONNECT ") })
			if !slices.Equal(problems, []string{"ended: exit status 0"}) || !slices.Equal(first, second) {
				t.Errorf("%s: want two equal runs without a problem, got\n%s\nand\n%s", programs, strings.Join(first, "\n"), strings.Join(second, "\n"))
			}
			if diff := cmp.Diff(before, m.state(t)); diff != "" {
				t.Errorf("%s: the machine has changed (-before +after)\n%s", programs, diff)
			}
			s.Close()
			uses := log.Close()
			namesWithheld := slices.Contains(uses.Withheld, "SHELL_SETTING") && slices.Contains(uses.Withheld, "CLOUD_TOKEN")
			if len(uses.Read) != 0 || !namesWithheld || slices.Contains(uses.Withheld, "UNREAD_SETTING") ||
				slices.Contains(uses.Started, "sleep") != (programs == isolation.Isolated) || len(uses.Warnings()) != len(uses.Refused) {
				t.Errorf("%s: want the variables and programs that the operator used, got %+v", programs, uses)
			}
		}
	})

	t.Run("a scenario restricts programs", func(t *testing.T) {
		touched := filepath.Join(t.TempDir(), "touched")
		s := operator(t, isolation.Unstated, map[string]string{"SCRIPT": "touch '" + touched + "'"})
		if got := logOf(t, s, isolation.Refused); !strings.Contains(got[0], "operation not permitted") || isFileAt(touched) {
			t.Errorf("want the program refused, got %q", got)
		}
		if got := logOf(t, s, isolation.Unstated); isFileAt(touched) {
			t.Errorf("want the program isolated, got %q", got)
		}
		if got := logOf(t, s, isolation.OnHost); !isFileAt(touched) {
			t.Errorf("want the program to run on the host, got %q", got)
		}
	})

	t.Run("no namespaces", func(t *testing.T) {
		s := operator(t, isolation.Isolated, map[string]string{"SCRIPT": "exit 7"})
		if remote := s.remotes[None]; mounts {
			remote.Close()
			plain := remote.Command
			remote.Command = func() *exec.Cmd {
				cmd := plain()
				cmd.Args = append([]string{"sh", "-c", `echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"`, "sh"}, cmd.Args...)
				cmd.Path, cmd.SysProcAttr = "/bin/sh", asRootOfNamespace()
				return cmd
			}
		}
		got, refusal := logOf(t, s, ""), log.Refusal()
		namesCause := strings.Contains(refusal, "sysctl") || strings.Contains(refusal, "mount")
		if !strings.Contains(got[0], "cannot isolate") || !namesCause {
			t.Errorf("want the program refused, with the cause, got %q and %q", got, refusal)
		}
	})

	t.Run("everything dies with vmreplay", func(t *testing.T) {
		scripts := map[isolation.Programs]string{isolation.OnHost: "sleep 1000 & wait"}
		if mounts { // only a namespace holds a program that leaves its process group
			scripts[isolation.Isolated] = "setsid sleep 1000 & wait"
		}
		for programs, script := range scripts {
			checkDeathWithParent(t, operator(t, programs, map[string]string{"SPIN": script}).remotes[None].Command())
		}
	})
}

func isFileAt(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// logOf runs the operator until it exits, in a scenario that restricts its programs.
func logOf(t *testing.T, s *Subject, programs isolation.Programs) []string {
	t.Helper()
	var engine podEngine
	controller := scenario.Controller{Name: "p", Type: scenario.TypeTree, Program: discover.ProgramName, StartedPrograms: string(programs)}
	if report := s.Runner(None, controller)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{}); !report.Clean() || len(engine.log) == 0 {
		t.Fatalf("want a clean run, got %+v and %q", report, engine.log)
	}
	return engine.log
}

// envParentOf makes the test binary the parent of the operator whose command line it holds.
const envParentOf = "TEST_PARENT_OF"

func init() {
	args := strings.Split(os.Getenv(envParentOf), "\n")
	if len(args) < 2 {
		return
	}
	remote := &coordinator.Remote{Once: true, Seeded: true, Command: func() *exec.Cmd { return exec.Command(args[0], args[1:]...) }}
	ensemble := coordinator.Ensemble{Remotes: []*coordinator.Remote{remote}, Roles: map[string]coordinator.Role{"p": {Remote: remote, Program: discover.ProgramName}}}
	report := ensemble.Run(func(time.Time) protocol.Engine { return &podEngine{} }, bubble.Options{Stuck: time.Hour})
	panic(fmt.Sprintf("the operator should spin forever: %+v", report))
}

// checkDeathWithParent kills the parent of an operator that has started a program and is in a busy loop.
func checkDeathWithParent(t *testing.T, operator *exec.Cmd) {
	t.Helper()
	mark := "TEST_FAMILY=" + t.TempDir()
	family := func() (commands []string) {
		all, _ := filepath.Glob("/proc/[0-9]*")
		for _, dir := range all {
			if env, _ := os.ReadFile(dir + "/environ"); slices.Contains(strings.Split(string(env), "\x00"), mark) {
				command, _ := os.ReadFile(dir + "/comm")
				commands = append(commands, strings.TrimSpace(string(command)))
			}
		}
		return commands
	}
	await := func(what string, holds func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) { // other processes' ends are no event here
			if time.Now().After(deadline) {
				t.Errorf("want %s, found the processes %q", what, family())
				return
			}
		}
	}
	parent := exec.Command(os.Args[0])
	parent.Env, parent.Stderr = slices.Concat(operator.Env, []string{mark, "TMPDIR=" + t.TempDir(), envParentOf + "=" + strings.Join(operator.Args, "\n")}), os.Stderr
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	await("a started program", func() bool { return slices.Contains(family(), "sleep") })
	parent.Process.Kill()
	parent.Wait()
	await("no process", func() bool { return len(family()) == 0 })
}
