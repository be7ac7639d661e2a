package revision

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// The modes of the entries of a git tree, other than that of a plain file.
const (
	modeExecutable = "100755"
	modeLink       = "120000"
	modeSubmodule  = "160000"
)

// An entry is a file, link or submodule of a commit.
type entry struct{ mode, object, path string }

// export writes the files of a revision into dir, with those of its submodules. It copies the stored bytes,
// so it runs no filter and, unlike git archive, leaves nothing out. It returns the paths of the submodules
// whose commit is not on this machine; their folders stay empty.
func (r *Repository) export(ctx context.Context, rev Revision, dir string) (missing []string, _ error) {
	entries, err := r.entries(ctx, rev)
	if err != nil {
		return nil, err
	}
	if err := r.writeFiles(ctx, entries, dir); err != nil {
		return nil, fmt.Errorf("cannot copy the files of %s: %w", rev, err)
	}
	for _, e := range entries {
		if e.mode != modeSubmodule {
			continue
		}
		sub := &Repository{Root: filepath.Join(r.Root, e.path)}
		if _, ok := sub.commit(ctx, e.object); !ok {
			missing = append(missing, e.path)
			continue
		}
		inner, err := sub.export(ctx, Revision{Commit: e.object, Name: e.path}, filepath.Join(dir, e.path))
		if err != nil {
			return nil, err
		}
		for _, path := range inner {
			missing = append(missing, e.path+"/"+path)
		}
	}
	return missing, nil
}

func (r *Repository) entries(ctx context.Context, rev Revision) (all []entry, _ error) {
	out, err := git(ctx, r.Root).output("ls-tree", "-r", "-z", "--full-tree", rev.Commit)
	for line := range strings.SplitSeq(out, "\x00") {
		head, path, _ := strings.Cut(line, "\t")
		if fields := strings.Fields(head); len(fields) == 3 {
			all = append(all, entry{fields[0], fields[2], path})
		}
	}
	return all, err
}

// writeFiles writes the files and links among entries. No path can lead out of dir.
func (r *Repository) writeFiles(ctx context.Context, entries []entry, dir string) (err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var objects strings.Builder
	for _, e := range entries {
		if e.mode != modeSubmodule {
			objects.WriteString(e.object + "\n")
		}
	}
	cmd := Command(ctx, r.Root, "cat-file", "--batch=%(objectsize)")
	cmd.Stdin = strings.NewReader(objects.String())
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	contents := bufio.NewReader(pipe)
	for _, e := range entries {
		if err == nil {
			err = e.write(root, contents)
		}
	}
	_ = pipe.Close() // this ends git if it has more to write
	if exit := cmd.Wait(); err == nil {
		return exit
	}
	return err
}

// write reads the next object of git cat-file --batch, and stores it as e.
func (e entry) write(root *os.Root, contents *bufio.Reader) error {
	if e.mode == modeSubmodule {
		return root.MkdirAll(e.path, 0o755)
	}
	var size int64
	header, _ := contents.ReadString('\n')
	if _, err := fmt.Sscanf(header, "%d\n", &size); err != nil {
		return fmt.Errorf("the clone lacks the content of %s: in a partial clone, check that revision out once to download it", e.path)
	}
	defer contents.Discard(1) //nolint:errcheck // the next header shows a missing newline
	if err := root.MkdirAll(filepath.Dir(e.path), 0o755); err != nil {
		return err
	}
	if e.mode == modeLink {
		var target strings.Builder
		if _, err := io.CopyN(&target, contents, size); err != nil {
			return err
		}
		return root.Symlink(target.String(), e.path)
	}
	mode := os.FileMode(0o644)
	if e.mode == modeExecutable {
		mode = 0o755
	}
	file, err := root.OpenFile(e.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.CopyN(file, contents, size)
	return errors.Join(err, file.Close())
}
