package discover

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// lastRelease is the newest tag with a version before the commit that is checked out. It is
// empty where there is none: without git, without tags, in a shallow clone.
func lastRelease(dir string) string {
	tag, _ := git(dir, "describe", "--tags", "--abbrev=0", "--match=*[0-9].[0-9]*", "HEAD^")
	return strings.TrimSpace(string(tag))
}

// fileAt is the text of a file in a release, or nothing if it is not there.
func fileAt(dir, release, path string) []byte {
	text, _ := git(dir, "cat-file", "blob", "refs/tags/"+release+":./"+path)
	return normalizeText(text)
}

// hadWebhooks says that a release installs webhooks that change what is written.
func hadWebhooks(dir, release string) bool {
	_, err := git(dir, "grep", "--quiet", "--fixed-strings", "MutatingWebhookConfiguration", "refs/tags/"+release, "--", "*.yaml", "*.yml")
	return err == nil
}

// elsewhere are variables with which git reads another repository: its hooks have them.
var repositoryEnv = regexp.MustCompile(`^GIT_(DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|PREFIX|.*OBJECT_DIRECTOR)`)

// git asks the repository of somebody else. Its configuration may name programs, to watch
// files or to fetch what a partial clone lacks: none is run.
func git(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("git", append([]string{"--no-pager", "-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(slices.DeleteFunc(os.Environ(), repositoryEnv.MatchString), "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none")
	return cmd.Output()
}
