package setup

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// file returns the need for a file or folder that the operator has not found. named reports that its error names the file.
func (p *proposer) file(t *trial, read *diagnose.Read, named bool) need {
	return need{Key: read.String(), Speculative: !named, Candidates: func() (all []candidate) {
		for _, v := range discover.FileValues(p.subject.Operator, read.Name) {
			g := Guess{Kind: GuessedFile, Taken: v.From != "", Value: read.Name, Why: "because the operator " + t.failing() + " without it", Always: true}
			if g.Text = fmt.Sprintf("%s with the content %s", read, v.Text); g.Taken {
				g.Text = fmt.Sprintf("%s as a copy of %s", read, v.From)
			}
			next := t.setup
			next.pod, next.guesses, next.invented = withFile(p.subject.Operator, next.pod, read.Name, v), slices.Concat(next.guesses, []Guess{g}), true
			c := candidate{What: g.Text, Setup: next}
			if !named {
				c.Usable = t.isSurpassedBy
			}
			all = append(all, c)
		}
		return all
	}}
}

// withFile returns a copy of the operator's pod with one more file.
func withFile(o *discover.Operator, pod agent.Pod, path string, v discover.FileValue) agent.Pod {
	if v.From == "" {
		pod.Files = operator.WithEntry(pod.Files, path, v.Text)
		return pod
	}
	return operator.WithCopy(pod, path, filepath.Join(o.Dir, v.From), filepath.Join(o.Dir, o.Programs[0].Dir))
}

// fileAt returns what the operator's pod has at a path, if anything.
func fileAt(o *discover.Operator, path string) (_ discover.FileValue, ok bool) {
	if from, copied := o.Pod.Image[path]; copied {
		return discover.FileValue{From: filepath.ToSlash(filepath.Join(o.Programs[0].Dir, from))}, true
	}
	text, ok := o.Pod.Files[path]
	return discover.FileValue{Text: text}, ok
}

// restoreFiles adds the stored files, unless the installation or the user has come to supply them.
func (ch *Chooser) restoreFiles() {
	s := ch.Subject
	for _, f := range s.earlier.Files {
		if _, exists := fileAt(s.Operator, f.Path); !exists && s.stored != nil {
			s.Operator.Pod = withFile(s.Operator, s.Operator.Pod, f.Path, f.value())
		}
		if v, exists := fileAt(s.Operator, f.Path); exists && v == f.value() {
			ch.restoreGuess(Guess{Kind: GuessedFile, Taken: f.From != "", Value: f.Path, Always: true}, f.storedGuess)
		}
	}
}
