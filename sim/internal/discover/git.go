package discover

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// lastRelease returns the newest version tag before the checked-out commit. It returns "" without
// git, without tags, and in a shallow clone.
func lastRelease(dir string) string {
	tag, _ := git(dir, "describe", "--tags", "--abbrev=0", "--match=*[0-9].[0-9]*", "HEAD^")
	return strings.TrimSpace(string(tag))
}

// fileAt returns the text of a file in a release, or nothing if the release lacks it.
func fileAt(dir, release, path string) []byte {
	text, _ := git(dir, "cat-file", "blob", "refs/tags/"+release+":./"+path)
	return normalizeText(text)
}

// hadWebhooks reports whether a release has a mutating webhook configuration.
func hadWebhooks(dir, release string) bool {
	_, err := git(dir, "grep", "--quiet", "--fixed-strings", "MutatingWebhookConfiguration", "refs/tags/"+release, "--", "*.yaml", "*.yml")
	return err == nil
}

// repositoryEnv matches the variables that point git to another repository. They are set inside git
// hooks.
var repositoryEnv = regexp.MustCompile(`^GIT_(DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|PREFIX|.*OBJECT_DIRECTOR)`)

// git runs git in a repository that is not trusted. The repository's configuration can name
// programs, to watch files or to fetch what a partial clone lacks; none of them is run.
func git(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("git", append([]string{"--no-pager", "-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(slices.DeleteFunc(os.Environ(), repositoryEnv.MatchString), "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none")
	return cmd.Output()
}
