package diskcache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
	"github.com/vmreplay/vmreplay/sim/internal/util/keyvalue"
)

const (
	scratchPrefix = "vmreplay-run-"
	envTempDir    = "TMPDIR"
)

// EnvUserTempDir holds the user's value of TMPDIR, which may be "", in an environment whose TMPDIR is a Scratch.
const EnvUserTempDir = "VMREPLAY_USER_TMPDIR"

// A Scratch is the temporary folder for all files of one command, and for those of the programs that the command starts.
// A nil Scratch stands for the system's own folder.
//
// The command holds a lock on the folder, which the kernel releases however the process ends. A folder without a lock
// therefore belongs to a command that was killed, and the next command removes it.
type Scratch struct{ lock *os.File }

// EnterScratch removes the folders of killed commands, creates a new one, and points TMPDIR at it. It returns nil if the
// folder cannot be created. Commands that need no temporary file then still work, and the others report the cause.
func EnterScratch() *Scratch {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return nil
	}
	// A run compares the paths of its private files with those that the kernel reports. On macOS, /var is a link.
	parent, err = filepath.EvalSymlinks(parent)
	if err != nil {
		return nil
	}
	sweep(parent)
	for range 10 { // another command's sweep may take the folder before it is locked
		dir, err := os.MkdirTemp(parent, scratchPrefix)
		if err != nil {
			return nil
		}
		lock, err := lockFolder(dir)
		if errors.Is(err, filelock.ErrHeld) || errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil { // the file system has no locks
			_ = os.Remove(dir)
			return nil
		}
		_ = os.Setenv(EnvUserTempDir, os.Getenv(envTempDir)) // fails only for a malformed name
		_ = os.Setenv(envTempDir, dir)
		return &Scratch{lock: lock}
	}
	return nil
}

// lockFolder locks a folder without waiting. It fails if the folder is locked, or was removed meanwhile.
func lockFolder(dir string) (*os.File, error) {
	lock, err := filelock.Open(dir, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0, filelock.TryExclusive)
	if err != nil {
		return nil, err
	}
	if _, err := os.Lstat(dir); err != nil {
		lock.Close()
		return nil, err
	}
	return lock, nil
}

// sweep removes the current user's unlocked folders in parent.
func sweep(parent string) {
	entries, _ := os.ReadDir(parent) // Enter meets the same error
	for _, entry := range entries {
		suffix, ours := strings.CutPrefix(entry.Name(), scratchPrefix)
		if !ours || suffix == "" || strings.Trim(suffix, "0123456789") != "" {
			continue
		}
		if info, err := entry.Info(); err != nil || int(info.Sys().(*syscall.Stat_t).Uid) != os.Getuid() {
			continue
		}
		if lock, err := lockFolder(filepath.Join(parent, entry.Name())); err == nil {
			(&Scratch{lock: lock}).Remove()
		}
	}
}

// Dir returns the folder, or "" for the system's own.
func (f *Scratch) Dir() string {
	if f == nil {
		return ""
	}
	return f.lock.Name()
}

// Remove deletes the folder. Whatever cannot be deleted is left to the next command.
func (f *Scratch) Remove() {
	if f == nil {
		return
	}
	defer f.lock.Close()
	dir := f.lock.Name()
	if os.RemoveAll(dir) == nil {
		return
	}
	// A program may have left read-only folders, as the go command does in a module cache.
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, _ error) error {
		if entry != nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700)
		}
		return nil
	})
	_ = os.RemoveAll(dir)
}

// UserEnviron returns the environment with the user's own TMPDIR. It is for a command that the user asks vmreplay to
// run, whose files must outlive vmreplay.
func (f *Scratch) UserEnviron() []string {
	if f == nil {
		return os.Environ()
	}
	return WithUserTempDir(os.Environ())
}

// WithUserTempDir returns a copy of an environment in which TMPDIR is the user's, and no Scratch.
func WithUserTempDir(env []string) []string {
	dir := UserTempDir(env)
	env = slices.DeleteFunc(slices.Clone(env), func(entry string) bool {
		return strings.HasPrefix(entry, envTempDir+"=") || strings.HasPrefix(entry, EnvUserTempDir+"=")
	})
	if dir != "" {
		env = append(env, envTempDir+"="+dir)
	}
	return env
}

// UserTempDir returns the user's value of TMPDIR in an environment, or "" if the user has set none.
func UserTempDir(env []string) string {
	hasScratch := slices.ContainsFunc(env, func(entry string) bool { return strings.HasPrefix(entry, EnvUserTempDir+"=") })
	if hasScratch {
		return keyvalue.Last(env, EnvUserTempDir)
	}
	return keyvalue.Last(env, envTempDir)
}

// ExplainMissingTempDir says what to do if err is about a file in a temporary folder that does not exist.
// It returns other errors unchanged.
func ExplainMissingTempDir(err error) error {
	parent := os.TempDir()
	failed, isPath := errors.AsType[*fs.PathError](err)
	if !isPath || !strings.HasPrefix(filepath.Clean(failed.Path)+"/", filepath.Clean(parent)+"/") {
		return err
	}
	if info, statErr := os.Stat(parent); statErr == nil && info.IsDir() {
		return err
	}
	return fmt.Errorf("%w\n%s: expected a folder for temporary files, found none at %s: create it, or set the variable to another one", err, envTempDir, parent)
}
