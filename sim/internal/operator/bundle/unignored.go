package bundle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// TrackingRepository returns the root of the git repository that tracks files below dir, or "" if there is none.
func TrackingRepository(ctx context.Context, dir string) (string, error) {
	root := userfile.RepositoryRoot(dir)
	if root == "" {
		return "", nil
	}
	tracked, err := git(ctx, dir, "ls-files", "-z")
	if len(tracked) == 0 {
		return "", err
	}
	return root, nil
}

// Tracked lists the files below dir that git tracks, also in submodules.
func Tracked(ctx context.Context, dir string) ([]string, error) {
	return git(ctx, dir, "ls-files", "-z", "--cached", "--recurse-submodules")
}

// Unignored lists the files below dir that git does not ignore. The .gitignore files of a folder outside a repository count
// too: git reads them with an empty repository, which is created in the folder scratch.
func Unignored(ctx context.Context, dir, scratch string) ([]string, error) {
	if userfile.RepositoryRoot(dir) != "" {
		// The list is empty if an enclosing repository, such as one of a home folder, ignores all of dir.
		if files, err := listFiles(ctx, dir); err != nil || len(files) > 0 {
			return files, err
		}
	}
	if !hasIgnoreFile(dir) {
		return allFiles(dir)
	}
	if _, err := git(ctx, dir, "init", "--quiet", "--bare", "--template=", scratch); err != nil {
		return nil, err
	}
	return listFiles(ctx, dir, "--git-dir="+scratch, "--work-tree=.")
}

func allFiles(dir string) (files []string, _ error) {
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case !entry.IsDir():
			files = append(files, name)
		case slices.Contains(skippedFolders, entry.Name()):
			return fs.SkipDir
		}
		return err
	})
	return files, err
}

func hasIgnoreFile(dir string) (found bool) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, _ error) error {
		found = entry != nil && entry.Name() == ".gitignore"
		if found {
			return filepath.SkipAll
		}
		return nil
	})
	return found
}

// listFiles returns the tracked and the unignored files below dir. Git lists a submodule or a nested repository as
// one folder, so each of those is asked for its own files.
func listFiles(ctx context.Context, dir string, options ...string) (files []string, _ error) {
	entries, err := git(ctx, dir, append(options, "ls-files", "-z", "--cached", "--others", "--exclude-standard")...)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		below := filepath.Join(dir, entry)
		if info, err := os.Lstat(below); err != nil || !info.IsDir() {
			files = append(files, entry)
		} else if below != dir && userfile.RepositoryRoot(below) == below {
			nested, err := listFiles(ctx, below)
			if err != nil {
				return nil, err
			}
			for _, file := range nested {
				files = append(files, path.Join(entry, file))
			}
		}
	}
	return files, nil
}

// git runs git in dir, and splits its output at NUL bytes.
func git(ctx context.Context, dir string, args ...string) ([]string, error) {
	out, err := revision.Command(ctx, dir, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: expected git to list the files that it ignores, which may hold credentials and must stay out of a bundle; "+
			"install git if it is missing, and make \"git status\" work in that folder: %w", dir, err)
	}
	return strings.FieldsFunc(string(out), func(c rune) bool { return c == 0 }), nil
}
