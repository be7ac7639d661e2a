package view

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// envViewed names the folder that the test binary changes from within a view.
const envViewed = "TEST_VIEWED"

func TestIsolatedCommandReachesOnlySharedFolders(t *testing.T) {
	if folder := os.Getenv(envViewed); folder != "" {
		checkFromWithinView(t, folder)
		return
	}
	folder, err := os.MkdirTemp("/tmp", "a view, with: signs") // the path must fit a socket's address
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)
	for _, name := range []string{"shared", "removed"} {
		if err := os.Mkdir(filepath.Join(folder, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	listener, err := net.Listen("unix", filepath.Join(folder, "socket"))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		cmd := exec.Command(self, "-test.run=^"+t.Name()+"$")
		cmd.Env = append(cmd.Environ(), envViewed+"="+folder)
		release, err := IsolateCommand(cmd, nil, filepath.Join(folder, "shared"))
		if err != nil {
			t.Fatalf("want user namespaces for this test: %v", err)
		}
		out, err := cmd.CombinedOutput()
		release()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		names := slices.Sorted(slices.Values(hostfile.NamesIn(folder)))
		if !slices.Equal(names, []string{"removed", "shared", "socket"}) || !hostfile.Exists(filepath.Join(folder, "shared/new")) {
			t.Errorf("want a change only in the shared folder, found %q and %q", names, hostfile.NamesIn(filepath.Join(folder, "shared")))
		}
	}
}

func checkFromWithinView(t *testing.T, folder string) {
	if out, err := exec.Command("sh", "-ec", `cd "$0"; rmdir removed; touch new shared/new`, folder).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	if !hostfile.Exists(filepath.Join(folder, "new")) || hostfile.Exists(filepath.Join(folder, "removed")) {
		t.Errorf("want the program's changes, found %q", hostfile.NamesIn(folder))
	}
	if _, err := net.Dial("unix", filepath.Join(folder, "socket")); err == nil {
		t.Error("the test's socket can be reached")
	}
	if !IsInView() {
		t.Error("want process IDs of its own")
	}
	for _, name := range []string{"/proc", "/proc/sys", "/sys", "/sys/fs/cgroup", "/dev/null"} {
		var info syscall.Statfs_t
		if syscall.Statfs(name, &info) == nil && info.Flags&syscall.MS_RDONLY == 0 {
			t.Errorf("%s is not mounted read-only", name)
		}
	}
	const devices = "fd full null ptmx pts random shm stderr stdin stdout urandom zero"
	if got := strings.Join(slices.Sorted(slices.Values(hostfile.NamesIn("/dev"))), " "); got != devices {
		t.Errorf("want the devices %s, found %s", devices, got)
	}
	if has, _, _ := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_CAPBSET_READ, capSysAdmin, 0); has != 0 {
		t.Error("a program could undo the mounts")
	}
}

// envBesideMount names the folder in which the test binary mounts a volume, within a mount namespace of its own.
const envBesideMount = "TEST_BESIDE_MOUNT"

// A container has such volumes beside the checkout.
func TestAViewCanBeWrittenBesideAMount(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^"+t.Name()+"$")
	folder := os.Getenv(envBesideMount)
	switch {
	case folder == "":
		cmd.Env = append(cmd.Environ(), envBesideMount+"="+t.TempDir())
		cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
		if os.Geteuid() != 0 {
			cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
			cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
			cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
		}
	case IsInView():
		if err := os.WriteFile(filepath.Join(folder, "new"), nil, 0o600); err != nil {
			t.Error(err)
		}
		return
	default:
		volume := filepath.Join(folder, "volume")
		if err := errors.Join(os.Mkdir(volume, 0o700), mount("tmpfs", volume, "tmpfs", 0, "")); err != nil {
			t.Fatal(err)
		}
		release, err := IsolateCommand(cmd, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer release()
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestParseMounts(t *testing.T) {
	points, automounts := parseMounts("1 0 8:1 / / rw - ext4 /dev/sda rw\n2 1 0:2 / /my\\040disk rw shared:1 - vfat x rw\n3 1 0:3 / /net rw - autofs x rw\n")
	if diff := cmp.Diff([][]string{{"/", "/my disk"}, {"/net"}}, [][]string{points, automounts}); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}
