package discover

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/store/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
)

// lastRelease returns the tag of revision.LastRelease, or "" if there is none.
func (o *Operator) lastRelease() string {
	tag, _ := o.remembered("last release of "+o.Programs[0].Dir, func() ([]byte, error) { // try says why there is none
		if bundle.Containing(o.Dir) != nil { // a bundle of release 9a7be061 has the answer to another question
			return o.git("describe", "--tags", "--abbrev=0", "--match=*[0-9].[0-9]*", "HEAD^")
		}
		_, release, err := revision.LastRelease(o.repo.gitContext, o.ProgramDir())
		return []byte(release.Name), err
	})
	return strings.TrimSpace(string(tag))
}

// ProgramDir returns the folder of the operator's main package.
func (o *Operator) ProgramDir() string { return filepath.Join(o.Dir, o.Programs[0].Dir) }

// fileAt returns the text of a file in a release, or nothing if the release lacks it.
func (o *Operator) fileAt(release, path string) []byte {
	text, _ := o.git("cat-file", "blob", "refs/tags/"+release+":./"+path)
	return normalizeText(text)
}

// hadWebhooks reports whether a release has a mutating webhook configuration.
func (o *Operator) hadWebhooks(release string) bool {
	_, err := o.git("grep", "--quiet", "--fixed-strings", "MutatingWebhookConfiguration", "refs/tags/"+release, "--", "*.yaml", "*.yml")
	return err == nil
}

// git runs git in the operator's folder.
func (o *Operator) git(args ...string) ([]byte, error) {
	return o.remembered(strings.Join(args, " "), func() ([]byte, error) { return git(o.repo.gitContext, o.Dir, args...) })
}

// remembered calls ask and remembers its answer. In a bundle, it returns the remembered one.
func (o *Operator) remembered(question string, ask func() ([]byte, error)) ([]byte, error) {
	if b := bundle.Containing(o.Dir); b != nil && b.Operator == o.Dir {
		if answer, ok := b.Git[question]; ok {
			return answer, nil
		}
	}
	answer, err := ask()
	if err == nil {
		o.GitAnswers()[question] = answer
	}
	return answer, err
}

// GitAnswers returns the output of the git commands that succeeded, by their arguments.
func (o *Operator) GitAnswers() map[string][]byte {
	if o.repo.gitAnswers == nil {
		o.repo.gitAnswers = map[string][]byte{}
	}
	return o.repo.gitAnswers
}

func git(ctx context.Context, dir string, args ...string) ([]byte, error) {
	if bundle.Containing(dir) != nil { // git would find a repository that contains the cache
		return nil, errors.New("a bundle has no git history")
	}
	return revision.Command(ctx, dir, args...).Output()
}
