package neighbour

import (
	"io/fs"
	"slices"
	"strings"
	"testing/fstest"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Source returns a source whose scenario runs the neighbours.
func (r *Rewriter) Source(s story.Source) story.Source {
	s.FS = editedFiles{FS: s.FS, rewriter: r}
	return s
}

// editedFiles are the files of a source. It implements yamledit.Editor and syntax.Named.
type editedFiles struct {
	fs.FS
	rewriter *Rewriter
}

func (e editedFiles) Display(name string) string { return syntax.Display(e.FS, name) }

func (e editedFiles) Edit(root *yaml.Node) (bool, error) { return e.rewriter.Edit(root) }

// Open replaces the texts that fit only a model. No replacement adds a line.
func (e editedFiles) Open(name string) (fs.File, error) {
	pairs, text := e.replacementsIn(name)
	if len(pairs) == 0 {
		return e.FS.Open(name)
	}
	return fstest.MapFS{"file": {Data: []byte(strings.NewReplacer(pairs...).Replace(text))}}.Open("file")
}

// replacementsIn returns the replacements for the models of a scenario, and its text. Loading reports a file that it cannot read.
func (e editedFiles) replacementsIn(name string) (pairs []string, text string) {
	r := syntax.NewScope(story.Catalog{}).Open(e.FS, name)
	if r == nil {
		return nil, ""
	}
	for _, c := range e.rewriter.Checkouts {
		role := c.Profile.Neighbour
		if slices.ContainsFunc(itemsOf(r.Root, "controllers"), func(n *yaml.Node) bool { return yamledit.Text(n, "type") == role.Plays }) {
			pairs = append(pairs, role.Replacements...)
		}
	}
	content, err := fs.ReadFile(e.FS, name)
	if err != nil {
		return nil, ""
	}
	return pairs, string(content)
}
