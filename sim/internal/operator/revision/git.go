package revision

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// repositoryEnv matches the variables that point git to another repository. They are set inside git
// hooks.
var repositoryEnv = regexp.MustCompile(`^GIT_(DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|PREFIX|.*OBJECT_DIRECTOR)`)

// Command returns a git command for a repository that is not trusted. The repository's configuration can
// name programs, to watch files or to fetch what a partial clone lacks; none of them is run.
func Command(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "git", append([]string{"--no-pager", "-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(WithoutRepository(os.Environ()), "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none")
	return cmd
}

// WithoutRepository returns env without the variables that tie git to one repository, whatever its working directory.
func WithoutRepository(env []string) []string {
	return slices.DeleteFunc(slices.Clone(env), repositoryEnv.MatchString)
}

// A runner runs git in one folder.
type runner func(args ...string) *exec.Cmd

func git(ctx context.Context, dir string) runner {
	return func(args ...string) *exec.Cmd { return Command(ctx, dir, args...) }
}

// output returns what git prints. The error holds git's own message.
func (run runner) output(args ...string) (string, error) {
	out, err := run(args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = fmt.Errorf("git: %s", bytes.TrimSpace(exit.Stderr))
	}
	return string(out), err
}

func (run runner) line(args ...string) (string, error) {
	out, err := run.output(args...)
	return strings.TrimSuffix(out, "\n"), err
}

// list returns the items of an output in which each ends with a NUL.
func (run runner) list(args ...string) ([]string, error) {
	out, err := run.output(args...)
	return strings.FieldsFunc(out, func(c rune) bool { return c == 0 }), err
}
