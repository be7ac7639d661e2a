package wholefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Replace writes a file atomically. A concurrent reader sees either the old or the new contents,
// and an error leaves the old file in place. The file keeps its mode. Like Create, Replace masks secrets.
func Replace(path string, data []byte) error {
	path, err := resolve(path)
	if err != nil {
		return err
	}
	f, err := createTemp(path)
	if err != nil {
		return err
	}
	err = writeAndClose(f, mask.File(path, data))
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%s was not written: %w", path, reason(err)), os.Remove(f.Name()))
	}
	return nil
}

// writeAndClose writes data to f, syncs it and closes it. It returns the first error, since later
// ones are consequences of it.
func writeAndClose(f *os.File, data []byte) error {
	_, err := f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	if e := f.Close(); err == nil {
		err = e
	}
	return err
}

// createTemp creates a temporary file in the directory of path.
func createTemp(path string) (*os.File, error) {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return nil, fmt.Errorf("%s cannot be written: %w", path, reason(err))
	}
	mode := fs.FileMode(0o644)
	if earlier, err := os.Stat(path); err == nil {
		mode = earlier.Mode().Perm()
	}
	if err := f.Chmod(mode); err != nil {
		f.Close()
		return nil, errors.Join(fmt.Errorf("%s cannot be written: %w", path, reason(err)), os.Remove(f.Name()))
	}
	return f, nil
}

// resolve follows symbolic links. It fails if the path exists and is not a regular file.
func resolve(path string) (string, error) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return path, nil
	case err != nil:
		return "", fmt.Errorf("%s cannot be written: %w", path, reason(err))
	case info.IsDir():
		return "", fmt.Errorf("%s is a folder: expected the path of a file", path)
	case !info.Mode().IsRegular():
		return "", fmt.Errorf("%s is not a regular file: choose another path", path)
	}
	return path, nil
}

// Check verifies that Replace can write path, without modifying an existing file. It creates the
// directory if that is missing.
func Check(path string) error {
	path, err := resolve(path)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("the folder of %s cannot be created: %w", path, reason(err))
	}
	f, err := createTemp(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// reason strips the path from a file system error, because the caller's message already has it.
func reason(err error) error {
	var p *fs.PathError
	if errors.As(err, &p) {
		return p.Err
	}
	return err
}

// Create writes a new file and never overwrites an existing one. If writing fails, it removes the
// file. It does not create directories, because a missing directory is usually a typo.
func Create(path string, data []byte) error {
	data = mask.File(path, data)
	// O_EXCL checks and creates in one atomic step.
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	switch {
	case errors.Is(err, fs.ErrExist):
		return fmt.Errorf("%s already exists: nothing was written", path)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s cannot be written: there is no folder %s", path, filepath.Dir(path))
	case err != nil:
		return fmt.Errorf("%s cannot be written: %w", path, reason(err))
	}
	if err := writeAndClose(f, data); err != nil {
		return errors.Join(fmt.Errorf("%s was not written: %w", path, reason(err)), os.Remove(path))
	}
	return nil
}

// Folder creates a directory and its parents if they are missing.
func Folder(path string) error {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return fmt.Errorf("the folder %s cannot be created: %w", path, reason(err))
	}
	return nil
}

// CheckFolder verifies that a directory exists or can be created, and that it is writable. It
// leaves nothing behind. A missing directory is tried under a private name, because several
// processes, such as shards, may check and use the same path at once.
func CheckFolder(path string) error {
	existing, missing := filepath.Clean(path), ""
	for {
		if _, err := os.Lstat(existing); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing)
	}
	if missing == "" {
		return tryFolder(path)
	}
	private, err := os.MkdirTemp(existing, ".*")
	if err == nil {
		err = errors.Join(os.MkdirAll(filepath.Join(private, missing), 0o755), os.RemoveAll(private))
	}
	if err != nil {
		return fmt.Errorf("the folder %s cannot be created: %w", path, reason(err))
	}
	return nil
}

func tryFolder(path string) error {
	if err := Folder(path); err != nil {
		return err
	}
	f, err := os.CreateTemp(path, ".*")
	if err != nil {
		return fmt.Errorf("the folder %s cannot be written to: %w", path, reason(err))
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
