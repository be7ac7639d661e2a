package discover

import (
	"context"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/revision"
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

func git(dir string, args ...string) ([]byte, error) {
	return revision.Command(context.Background(), dir, args...).Output()
}
