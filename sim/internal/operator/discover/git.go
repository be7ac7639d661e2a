package discover

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A gitHistory answers questions about the earlier releases of a repository. It records each answer, because a
// bundle has no git history and must find the same operator on another machine.
type gitHistory struct {
	dir     string            // the root of the repository
	program string            // the folder of the operator's main package, relative to dir
	answers map[string][]byte // see Operator.GitAnswers
}

// lastRelease returns the tag of revision.LastRelease, or "" if there is none.
func (h *gitHistory) lastRelease(ctx context.Context) string {
	tag, _ := h.remembered("last release of "+h.program, func() ([]byte, error) { // the error is ignored: try reports why there is no release
		if bundle.Containing(h.dir) != nil { // a bundle of release 9a7be061 recorded the output of git describe instead
			return h.git(ctx, "describe", "--tags", "--abbrev=0", "--match=*[0-9].[0-9]*", "HEAD^")
		}
		_, release, err := revision.LastRelease(ctx, filepath.Join(h.dir, h.program))
		return []byte(release.Name), err
	})
	return strings.TrimSpace(string(tag))
}

// fileAt returns the text of a file in a release, or nothing if the release lacks it.
func (h *gitHistory) fileAt(ctx context.Context, release, path string) []byte {
	text, _ := h.git(ctx, "cat-file", "blob", "refs/tags/"+release+":./"+path)
	return userfile.Normalize(text)
}

// hadWebhooks reports whether a release has a mutating webhook configuration.
func (h *gitHistory) hadWebhooks(ctx context.Context, release string) bool {
	_, err := h.git(ctx, "grep", "--quiet", "--fixed-strings", "MutatingWebhookConfiguration", "refs/tags/"+release, "--", "*.yaml", "*.yml")
	return err == nil
}

// git runs git in the operator's folder.
func (h *gitHistory) git(ctx context.Context, args ...string) ([]byte, error) {
	return h.remembered(strings.Join(args, " "), func() ([]byte, error) { return git(ctx, h.dir, args...) })
}

// remembered calls ask and records the answer. In a bundle, it returns the recorded answer instead.
func (h *gitHistory) remembered(question string, ask func() ([]byte, error)) ([]byte, error) {
	if b := bundle.Containing(h.dir); b != nil && b.Operator == h.dir {
		if answer, ok := b.Git[question]; ok {
			return answer, nil
		}
	}
	answer, err := ask()
	if err == nil {
		h.answers[question] = answer
	}
	return answer, err
}

// ProgramDir returns the folder of the operator's main package.
func (o *Operator) ProgramDir() string { return filepath.Join(o.Dir, o.Programs[0].Dir) }

// GitAnswers returns the output of the git commands that succeeded, by their arguments.
func (o *Operator) GitAnswers() map[string][]byte {
	return o.gitAnswers
}

func git(ctx context.Context, dir string, args ...string) ([]byte, error) {
	if bundle.Containing(dir) != nil { // git would find a repository that contains the cache
		return nil, errors.New("a bundle has no git history")
	}
	return revision.Command(ctx, dir, args...).Output()
}
