package suitetest

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// unprivileged runs the command in a user namespace, where the kernel allows what it allows an ordinary user.
func (r testRun) unprivileged() testRun {
	r.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
	return r
}

// withoutNamespaces lowers a limit that belongs to the command's own user namespace.
func (r testRun) withoutNamespaces() testRun {
	r.Args = append([]string{"sh", "-c", `echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"`, "sh"}, r.Args...)
	r.Path = "/bin/sh"
	return r.unprivileged()
}

// withTempDirOnOverlay gives the command the TMPDIR of a container, in a mount namespace of its own.
func (r testRun) withTempDirOnOverlay() testRun {
	const script = `mount -t tmpfs tmpfs "$0"; mkdir "$0/lower" "$0/upper" "$0/work" "$0/tmp"
		mount -t overlay overlay -o "userxattr,lowerdir=$0/lower,upperdir=$0/upper,workdir=$0/work" "$0/tmp"
		TMPDIR="$0/tmp" exec "$@"`
	r.Args = append([]string{"sh", "-ec", script, r.t.TempDir()}, r.Args...)
	r.Path = "/bin/sh"
	r = r.unprivileged()
	r.SysProcAttr.Cloneflags |= syscall.CLONE_NEWNS
	return r
}

// contentsOf describes everything below a folder.
func contentsOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			text, _ := os.ReadFile(path) // a folder has none
			all[path] = fmt.Sprint(info.Mode(), string(text))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// oneViewCheckout returns a git repository with the package testdata/oneview.
func oneViewCheckout(t *testing.T) string {
	dir := t.TempDir()
	write(t, dir, map[string]string{"go.mod": "module example.com/plain\n\ngo 1.25\n", "oneview/settings.local": "mine\n", "oneview/data/kept": "kept\n"})
	if err := os.CopyFS(filepath.Join(dir, "oneview"), os.DirFS("testdata/oneview")); err != nil {
		t.Fatal(err)
	}
	commit := exec.Command("sh", "-ec", "git init -q; git add -A; git -c user.name=a -c user.email=a@localhost -c maintenance.auto=false commit -qm first")
	commit.Dir = dir
	if out, err := commit.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

func TestASearchLeavesTheCheckoutAsItWas(t *testing.T) {
	dir := oneViewCheckout(t)
	temp := t.TempDir()
	before := contentsOf(t, dir)
	search := func(flags ...string) testRun {
		return prebuiltWithoutClusterIn(t, dir, append(flags, "--budget=2")...).with("TMPDIR=" + temp)
	}
	expectNoTrace := func(after string) {
		t.Helper()
		if diff := cmp.Diff(before, contentsOf(t, dir)); diff != "" {
			t.Fatalf("%s has changed the checkout (-before +after)\n%s", after, diff)
		}
		if left, _ := os.ReadDir(temp); len(left) > 0 {
			t.Errorf("%s has left %v", after, left)
		}
	}
	first, _ := search().with("UNTIDY=1").expect(exitOK)
	expectNoTrace("a search")
	second, _ := search().with("UNTIDY=1").unprivileged().expect(exitOK)
	expectNoTrace("a search without privileges")
	if first != second {
		t.Errorf("two searches differ:%s%s", first, second)
	}

	search().with("UNTIDY=1").withoutNamespaces().expect(exitInconclusive, `not\s+started\s+sh`, `--allow-programs`)
	expectNoTrace("a search without namespaces")
	search("--allow-programs").withoutNamespaces().expect(exitOK)
	expectNoTrace("a search on the host, whose tests restore their files,")

	mark := "UNTIDY_SEARCH=" + temp
	waiting := search().with("UNTIDY=waits", mark)
	if err := waiting.Start(); err != nil {
		t.Fatal(err)
	}
	awaitSleeper(t, mark, true)
	waiting.Process.Signal(os.Interrupt)
	waiting.Wait()
	if code := waiting.ProcessState.ExitCode(); code != exitInconclusive {
		t.Errorf("want no verdict after Ctrl-C, got exit code %d", code)
	}
	awaitSleeper(t, mark, false)
	expectNoTrace("an interrupted search")
}

// prebuiltWithoutClusterIn is like prebuilt, for the package of oneViewCheckout.
func prebuiltWithoutClusterIn(t *testing.T, dir string, flags ...string) testRun {
	const pkg = "./oneview"
	if source := filepath.Join(dir, pkg); suiteBinaries[source] == "" {
		suiteBinaries[source] = filepath.Join(t.TempDir(), "oneview.test")
		vmreplayTest(t, dir, "--simulate", "-vet=off", "-c", "-o", suiteBinaries[source], pkg).expect(exitOK)
	}
	return prebuilt(t, dir, pkg, append(flags, "--simulate")...)
}

// awaitSleeper waits until a process of the program sleep has a variable, or until none has.
func awaitSleeper(t *testing.T, variable string, wanted bool) {
	t.Helper()
	isSleeper := func(process string) bool {
		name, _ := os.ReadFile(process + "/comm")
		env, _ := os.ReadFile(process + "/environ")
		return string(name) == "sleep\n" && slices.Contains(strings.Split(string(env), "\x00"), variable)
	}
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if all, _ := filepath.Glob("/proc/[0-9]*"); slices.ContainsFunc(all, isSleeper) == wanted {
			return
		}
	}
	t.Errorf("want a sleeping program: %v", wanted)
}

// A run on the host goes on after the failure that it was made for, so that the test removes its container.
func TestNoRunOnTheHostLeavesAContainerBehind(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	prebuilt(t, suiteFixture, troubles, "-test.run=Container", "--budget=1", "--allow-programs").with("CONTAINER_LOG=" + log).withoutNamespaces().expect(exitFailed)
	got := contentOf(t, log)
	if runs := strings.Count(got, "run"); runs < 2 || runs != strings.Count(got, "rm") {
		t.Errorf("want the search to remove each of its containers, got\n%s", got)
	}
}

func TestAnOperatorsProgramsAreIsolatedByDefault(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		http.NotFound(w, r)
	}))
	defer server.Close()
	dir := t.TempDir()
	write(t, dir, map[string]string{"go.mod": "module operator.example\n\ngo 1.25\n", "work/notes": "mine", "address": server.Listener.Addr().String()})
	if err := os.CopyFS(dir, os.DirFS("testdata/hostprogram")); err != nil {
		t.Fatal(err)
	}
	before := contentsOf(t, dir)
	vmreplay(t, dir, "run", "starts.yaml").expect(exitOK)
	vmreplay(t, dir, "run", "starts.yaml", "--allow-programs").unprivileged().expect(exitOK)
	for _, command := range [][]string{{"run"}, {"show"}, {"matrix"}, {"explore", "--budget=3", "--jobs=2"}} {
		vmreplay(t, dir, append(command, "starts.yaml")...).withoutNamespaces().expect(exitInconclusive, `not\s+started\s+sh`, `--allow-programs`)
	}
	junit := filepath.Join(t.TempDir(), "junit.xml")
	vmreplay(t, dir, "run", "starts.yaml", "--report=junit="+junit).withoutNamespaces().expect(exitInconclusive)
	if got := contentOf(t, junit); !strings.Contains(got, "has not started sh") {
		t.Errorf("want the report to name the refusal, got\n%s", got)
	}
	vmreplay(t, dir, "run", "starts.yaml").withTempDirOnOverlay().expect(exitOK)
	vmreplay(t, dir, "run", "starts.yaml", "--allow-programs").withTempDirOnOverlay().expect(exitOK)
	if diff := cmp.Diff(before, contentsOf(t, dir)); diff != "" || requests.Load() > 0 {
		t.Fatalf("want no request and the same files, got %d requests and (-before +after)\n%s", requests.Load(), diff)
	}

	vmreplay(t, dir, "run", "starts.yaml", "--allow-programs").withoutNamespaces().Run() // a second run would miss the folder
	if _, err := os.Stat(filepath.Join(dir, "work")); err == nil || requests.Load() == 0 {
		t.Errorf("want the program to run on the host with the user's consent, got %d requests and the error %v", requests.Load(), err)
	}
}
