package view

import (
	"cmp"
	"os"
	"os/exec"
	"sync"
	"syscall"
)

// An operator and its programs share copies in the operator's temporary folder. The kernel refuses such copies on an overlay,
// which is where a container has its /tmp. There the operator gets a mount namespace, and covers its folder with a tmpfs.

// envInMemory names the folder that a process in its own mount namespace moves into memory.
const envInMemory = "VMREPLAY_IN_MEMORY"

// overlayMagic is OVERLAYFS_SUPER_MAGIC of statfs(2).
const overlayMagic = 0x794c7630

// memoryAttributes returns the attributes of a process that has built a view in that way, or nil if that is not needed or fails.
var memoryAttributes = sync.OnceValue(func() *syscall.SysProcAttr {
	var info syscall.Statfs_t
	if syscall.Statfs(os.TempDir(), &info) != nil || info.Type != overlayMagic {
		return nil
	}
	attr, _ := probeView(inMemoryOverTempDir) // the start of a program reports the problem
	return attr
})

func (namespaces) PrepareMemory(cmd *exec.Cmd, folder string) {
	probed := memoryAttributes()
	if probed == nil {
		return
	}
	own := cmd.SysProcAttr
	own.Cloneflags = probed.Cloneflags & (syscall.CLONE_NEWNS | syscall.CLONE_NEWUSER)
	own.UidMappings = probed.UidMappings
	own.GidMappings = probed.GidMappings
	if own.Cloneflags&syscall.CLONE_NEWUSER != 0 {
		own.AmbientCaps = []uintptr{capSysAdmin}
	}
	cmd.Env = append(cmd.Env, envInMemory+"="+folder)
}

// MoveIntoMemory may run before the packages are initialized: see enterPod.
func (namespaces) MoveIntoMemory() error {
	folder := os.Getenv(envInMemory)
	if folder == "" {
		return nil
	}
	os.Unsetenv(envInMemory) // the process may execute itself again
	covered, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer covered.Close()
	if err := mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return err
	}
	if err := mount("tmpfs", folder, "tmpfs", syscall.MS_NODEV|syscall.MS_NOSUID, "mode=700"); err != nil {
		return err
	}
	// An overlay marks a replaced folder with such an attribute, which a tmpfs takes since Linux 6.6.
	takesMarks := os.NewSyscallError("setxattr", syscall.Setxattr(folder, "user.vmreplay", []byte("y"), 0))
	return cmp.Or(os.CopyFS(folder, covered.FS()), takesMarks)
}
