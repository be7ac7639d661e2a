package view

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// Constants of Linux that package syscall lacks.
const (
	sysMountSetattr = 442
	atRecursive     = 0x8000
	mountReadOnly   = 1
	mountNoDevices  = 4
	openPathOnly    = 0x200000
)

// A viewBuilder assembles a FileView in a new mount namespace. It runs before the packages of an operator's binary are
// initialized: see enterPod.
type viewBuilder struct {
	*FileView
	// root becomes the root of the process.
	root string
	// The layers that layers_linux.go describes.
	upper, stubs, masks string
	// work holds a work folder for each overlay. It is on the file system of upper.
	work     string
	overlays int
	// options are those of every overlay, beside its folders.
	options string

	mountPoints, automounts []string
	// pending holds the folders that still need an overlay. It is sorted, so a folder comes before those within it.
	pending       []string
	readOnlyFiles []Placement
}

// enter makes the view the root of the calling process, which must have mount and PID namespaces of its own. The working
// directory is / afterwards.
func (v *FileView) enter() error {
	if err := mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return err
	}
	table, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return err
	}
	b := &viewBuilder{FileView: v, pending: []string{"/"}}
	b.mountPoints, b.automounts = parseMounts(string(table))
	for _, step := range []func() error{b.openStore, b.addLayers, b.mountFolders, b.mountFiles, b.mountKernel, b.pivot} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// openStore chooses the places of the layers. The copies stay in memory if they can, because the kernel then discards them
// however the process ends.
func (b *viewBuilder) openStore() error {
	memory := filepath.Join(b.Store, "memory")
	if err := cmp.Or(hostfile.MakeFolder(memory), mount("tmpfs", memory, "tmpfs", 0, "")); err != nil {
		return err
	}
	b.root = filepath.Join(memory, "root")
	b.stubs = filepath.Join(memory, "stubs")
	b.masks = filepath.Join(memory, "masks")
	takes := func(attribute string) bool { return syscall.Setxattr(memory, attribute, []byte("y"), 0) == nil }
	base := b.Store
	b.options = "userxattr"
	switch {
	case b.Copies != "": // the operator reads them from outside, and could not follow a redirection
	case takes("trusted.vmreplay"): // only root can
		base = memory
		b.options = "redirect_dir=on" // lets a process rename a folder of the host
	case takes("user.vmreplay"): // since Linux 6.6
		base = memory
	}
	b.options += ",index=off,metacopy=off,volatile"
	b.upper = cmp.Or(b.Copies, filepath.Join(base, "copies"))
	b.work = filepath.Join(base, "work")
	for _, layer := range []string{b.upper, b.stubs, b.masks} {
		b.mirror(layer, "/")
	}
	return hostfile.MakeFolder(b.root)
}

func (b *viewBuilder) mountFolders() error {
	for len(b.pending) > 0 {
		folder := b.pending[0]
		b.pending = b.pending[1:]
		if err := b.mountFolder(folder); err != nil {
			return err
		}
		if folder == "/" {
			if err := b.mountDevices(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *viewBuilder) mountFolder(folder string) error {
	if !hostfile.IsFolder(b.root + folder) { // a program has removed it
		return nil
	}
	var image []string
	for _, p := range slices.Backward(b.Image) { // the innermost comes first
		if there := p.Source + strings.TrimPrefix(folder, p.Path); hostfile.IsBelow(folder, p.Path) && hostfile.IsFolder(there) {
			image = append(image, there)
		}
	}
	if b.isHidden(folder) || !hostfile.IsFolder(folder) {
		return b.overlay(folder, image)
	}
	if b.overlay(folder, slices.Concat(image, []string{folder})) == nil {
		return nil
	}
	// In a user namespace, the kernel refuses a layer with a mount in it, because the overlay would reveal what the mount covers.
	if image != nil || b.hasMountBelow(folder) || folder == "/" {
		b.addEntries(folder)
		return b.overlay(folder, image)
	}
	// Some file systems, such as FAT, can be no layer. The folder stays empty if the user cannot reach it either.
	if mount(folder, b.root+folder, "", syscall.MS_BIND, "") != nil {
		return nil //nolint:nilerr // the folder stays empty
	}
	return setMount(b.root+folder, 0, mountReadOnly|mountNoDevices)
}

// overlay mounts the view's own layers over some folders of the host.
func (b *viewBuilder) overlay(folder string, below []string) error {
	b.overlays++
	work := filepath.Join(b.work, strconv.Itoa(b.overlays))
	if err := hostfile.MakeFolder(work); err != nil {
		return err
	}
	defer hostfile.MakeRemovable(work) // the kernel creates folders with mode 0 there
	b.mirror(b.upper, folder)
	// A mounted overlay would not see the folders that a later one adds to its copies, and would fail to create them itself.
	for _, inner := range b.pending {
		b.mirror(b.upper, inner)
	}
	layers := []string{work, b.upper + folder, b.stubs + folder}
	if hostfile.IsFolder(b.masks + folder) {
		layers = append(layers, b.masks+folder)
	}
	var names []string // of descriptors, because a path may contain a comma or a colon
	for _, layer := range slices.Concat(layers, below) {
		fd, err := syscall.Open(layer, openPathOnly|syscall.O_CLOEXEC, 0)
		if err != nil {
			return &os.PathError{Op: "open", Path: layer, Err: err}
		}
		defer syscall.Close(fd)
		names = append(names, "/proc/self/fd/"+strconv.Itoa(fd))
	}
	options := b.options + ",workdir=" + names[0] + ",upperdir=" + names[1] + ",lowerdir=" + strings.Join(names[2:], ":")
	if err := syscall.Mount("overlay", b.root+folder, "overlay", syscall.MS_NODEV, options); err != nil {
		return errors.New("cannot mount an overlay on " + folder + ", which needs Linux 5.12, and 6.6 if TMPDIR is on an overlay itself: " + err.Error())
	}
	return nil
}

// mountFiles mounts the single files and the shared ones. A file that either side lacks by now is left out.
func (b *viewBuilder) mountFiles() error {
	for i, p := range slices.Concat(b.readOnlyFiles, b.Shared) {
		err := mount(p.Source, b.root+p.Path, "", syscall.MS_BIND, "")
		if err == nil && i < len(b.readOnlyFiles) {
			err = setMount(b.root+p.Path, 0, mountReadOnly)
		}
		if err != nil && hostfile.Exists(p.Source) && hostfile.Exists(b.root+p.Path) {
			return err
		}
	}
	return nil
}

// mountDevices creates a /dev whose devices change nothing on the host.
func (b *viewBuilder) mountDevices() error {
	dev := b.root + "/dev"
	if err := mount("tmpfs", dev, "tmpfs", syscall.MS_NODEV, "mode=755"); err != nil {
		return err
	}
	for _, name := range []string{"/null", "/zero", "/full", "/random", "/urandom"} {
		if !hostfile.Exists("/dev" + name) {
			continue
		}
		err := cmp.Or(hostfile.Write(dev+name, ""), mount("/dev"+name, dev+name, "", syscall.MS_BIND, ""), setMount(dev+name, 0, mountReadOnly))
		if err != nil {
			return err
		}
	}
	links := []Placement{
		{"/fd", "/proc/self/fd"}, {"/stdin", "/proc/self/fd/0"}, {"/stdout", "/proc/self/fd/1"}, {"/stderr", "/proc/self/fd/2"},
		{"/ptmx", "pts/ptmx"},
	}
	for _, link := range links {
		if err := os.Symlink(link.Source, dev+link.Path); err != nil {
			return err
		}
	}
	if err := cmp.Or(hostfile.MakeFolder(dev+"/shm"), hostfile.MakeFolder(dev+"/pts")); err != nil {
		return err
	}
	b.add("/dev/shm", "/dev/shm")
	_ = mount("devpts", dev+"/pts", "devpts", 0, "newinstance,ptmxmode=0666") // on failure, there are no pseudoterminals
	return nil
}

// mountKernel mounts /proc and /sys read-only, because root could reboot the machine or change its settings through them.
func (b *viewBuilder) mountKernel() error {
	bound := []string{"/sys"}
	if mount("proc", b.root+"/proc", "proc", syscall.MS_RDONLY|syscall.MS_NOSUID|syscall.MS_NODEV|syscall.MS_NOEXEC, "") != nil {
		// Some container runtimes forbid a new /proc. The process then sees the host's processes, but cannot signal them.
		bound = append(bound, "/proc")
	}
	for _, name := range bound {
		if !hostfile.Exists(name) {
			continue
		}
		if err := cmp.Or(mount(name, b.root+name, "", syscall.MS_BIND|syscall.MS_REC, ""), setMount(b.root+name, atRecursive, mountReadOnly)); err != nil {
			return err
		}
	}
	return nil
}

// pivot makes the view the root, and detaches the host's files, as pivot_root(2) describes.
func (b *viewBuilder) pivot() error {
	if err := syscall.Chdir(b.root); err != nil {
		return os.NewSyscallError("chdir", err)
	}
	if err := syscall.PivotRoot(".", "."); err != nil {
		return os.NewSyscallError("pivot_root", err)
	}
	return os.NewSyscallError("umount", cmp.Or(syscall.Unmount(".", syscall.MNT_DETACH), syscall.Chdir("/")))
}

func mount(source, target, kind string, flags uintptr, options string) error {
	return os.NewSyscallError("mount", syscall.Mount(source, target, kind, flags, options))
}

// setMount sets attributes of a mount with mount_setattr(2), which Linux has since 5.12.
func setMount(name string, flags uintptr, set uint64) error {
	path, err := syscall.BytePtrFromString(name)
	if err != nil {
		return err
	}
	attributes := [4]uint64{set}    // struct mount_attr
	const workingDir = ^uintptr(99) // AT_FDCWD
	_, _, errno := syscall.Syscall6(sysMountSetattr, workingDir, uintptr(unsafe.Pointer(path)), flags, uintptr(unsafe.Pointer(&attributes)), unsafe.Sizeof(attributes), 0)
	if errno != 0 {
		return os.NewSyscallError("mount_setattr", errno)
	}
	return nil
}

// IsOpaque reports whether a folder among the copies replaces the host's folder, because a program has removed that one.
func (namespaces) IsOpaque(hostPath string) bool {
	value := make([]byte, 1)
	n, _ := syscall.Getxattr(hostPath, "user.overlay.opaque", value) // fails for any other folder
	return n == 1 && value[0] == 'y'
}
