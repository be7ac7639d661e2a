package realprogram

import (
	"io/fs"
	"strings"
	"testing/fstest"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Source returns a source whose scenario runs the neighbours.
func (r *Rewriter) Source(s scenario.Source) scenario.Source {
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

// Stat lets the loader refuse a pipe or a huge file before Open reads it.
func (e editedFiles) Stat(name string) (fs.FileInfo, error) { return fs.Stat(e.FS, name) }

// Open replaces the texts that fit only a model. No replacement adds a line.
func (e editedFiles) Open(name string) (fs.File, error) {
	text, err := fs.ReadFile(e.FS, name)
	if err != nil {
		return nil, err
	}
	replaced := strings.NewReplacer(e.replacementsIn(text)...).Replace(string(text))
	return fstest.MapFS{"file": {Data: []byte(replaced)}}.Open("file")
}

// replacementsIn returns the replacements for the models of a scenario. Loading reports a text that does not parse.
func (e editedFiles) replacementsIn(text []byte) (pairs []string) {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil
	}
	s := &parsedScenario{root: doc.Root}
	for _, c := range e.rewriter.Checkouts {
		if role := c.Profile.Neighbour; len(s.controllersWith("type", role.Plays)) > 0 {
			pairs = append(pairs, role.Replacements...)
		}
	}
	return pairs
}
