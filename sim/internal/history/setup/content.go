package setup

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/supply"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A complaint is what an operator says about a sample that is not healthy. It tells which content the guessed objects
// lack. No wording is parsed: the operator's source says which keys and labels the code that ran has looked up, and the
// complaint only has to mention one of them.
type complaint struct {
	subject *OperatorUnderTest
	trial   *trial
	words   map[string]bool
	// guessed are the guessed objects that the complaint names, or else all that the operator has read.
	guessed []objects.RepositoryObject
}

func (p *proposer) complaintAbout(t *trial) *complaint {
	c := &complaint{subject: p.subject, trial: t, words: diagnose.Complaints(&t.Sample, t.Result)}
	for _, o := range t.Sample.Guessed() {
		if c.words[o.GetName()] {
			c.guessed = append(c.guessed, o)
		}
	}
	if len(c.guessed) == 0 {
		c.guessed = p.subject.GuessedObjects(&t.Attempt)
	}
	return c
}

// namedContent returns the need for the type, keys or values that the complaint names. The repository's own Secrets
// and ConfigMaps are tried before any of these is invented.
func (c *complaint) namedContent() []need {
	named := slices.DeleteFunc(supply.DataKeys(c.subject.Code, c.trial.Result), func(key string) bool { return !c.words[key] })
	invented := slices.Concat(c.change(supply.WithType(c.words)), c.change(supply.WithKeys(named)))
	if len(invented) == 0 { // the objects have the named keys, so a value is wrong
		for _, value := range objects.OtherValues {
			invented = append(invented, c.change(supply.WithValue(named, value))...)
		}
	}
	if len(invented) == 0 {
		return nil
	}
	return []need{{Key: invented[0].What, Candidates: func() []candidate { return append(c.substitutes(), invented...) }}}
}

// unnamedContent returns the need for other content, for an operator whose complaint names none.
func (c *complaint) unnamedContent() []need {
	all := supply.DataKeys(c.subject.Code, c.trial.Result)
	return []need{{Key: fmt.Sprint("content ", all), Speculative: true, Candidates: func() []candidate {
		return append(c.substitutes(), c.change(supply.WithKeys(all))...)
	}}}
}

// change returns the candidate in which an edit is applied to the guessed objects, if it changes any.
func (c *complaint) change(apply supply.InputEdit) []candidate {
	next := c.trial.setup
	var changes []string
	for _, o := range c.guessed {
		changed, description := apply(o)
		if description == "" {
			continue
		}
		changed.Guess = &objects.Accompaniment{Text: o.Guess.Text, Why: o.Guess.Why, Details: slices.Concat(o.Guess.Details, []string{"with " + description})}
		next.sample.Replace(changed)
		changes = append(changes, description+" for "+o.Guess.Text)
	}
	if len(changes) == 0 {
		return nil
	}
	next.invented = true
	return []candidate{{What: strings.Join(changes, ", "), Setup: next}}
}

// substitutes returns the candidates in which the repository's objects replace the placeholders. A candidate replaces
// all of them at once, because a client's and a server's certificate must fit together.
func (c *complaint) substitutes() (all []candidate) {
	for _, o := range c.guessed {
		if !o.HoldsData() || o.From != "" || len(o.Guess.Details) > 0 { // they have been tried before the object got this content
			continue
		}
		for i, other := range discover.Substitutes(c.subject.Operator, &c.trial.Sample, o) {
			if i == len(all) {
				all = append(all, candidate{What: fmt.Sprintf("the %s in %s for %s", o.GetKind(), other.From, o.Guess.Text), Setup: c.trial.setup})
				all[i].Setup.invented = true // the object was written for another sample
			}
			all[i].Setup.sample.Replace(other)
		}
	}
	return all
}

// labels returns the need for the labels that the complaint names, on the guessed objects or else on the sample.
func (c *complaint) labels() []need {
	named := map[string]string{}
	for key, value := range supply.LabelsInCode(c.subject.Code, c.trial.Result) {
		if c.words[key] {
			named[key] = value
		}
	}
	withLabels := func(o objects.RepositoryObject) (objects.RepositoryObject, string) {
		if lacking := lackingLabels(&o, named); len(lacking) > 0 {
			return o.WithLabels(lacking), describeLabels(lacking)
		}
		return o, ""
	}
	all := c.change(withLabels)
	if next, lacking := c.trial.setup, lackingLabels(&c.trial.Sample.RepositoryObject, named); len(lacking) > 0 {
		next.sample.AddLabels(lacking)
		next.invented = true
		all = append(all, candidate{What: describeLabels(lacking) + " for the " + next.sample.GetKind(), Setup: next})
	}
	if len(all) == 0 {
		return nil
	}
	return []need{{Key: describeLabels(named), Candidates: func() []candidate { return all }}}
}

func lackingLabels(o *objects.RepositoryObject, wanted map[string]string) map[string]string {
	lacking := maps.Clone(wanted)
	for key := range o.GetLabels() {
		delete(lacking, key)
	}
	return lacking
}

func describeLabels(labels map[string]string) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		pairs = append(pairs, key+"="+labels[key])
	}
	return "the label " + strings.Join(pairs, " and ")
}

// suspects returns the accompanying objects that may themselves be the reason for the complaint: the guessed ones and,
// after a rejection, any object that the rejection names.
func (c *complaint) suspects() []objects.RepositoryObject {
	if c.trial.Ready() {
		return nil
	}
	all, rejection := slices.Clone(c.guessed), diagnose.Words(c.trial.rejection)
	for _, o := range c.trial.Sample.Accompanying() {
		if o.Guess == nil && rejection[o.GetName()] {
			all = append(all, o)
		}
	}
	if c.trial.Stage == guess.Admitted { // every object but a placeholder was added because it helped
		all = slices.DeleteFunc(all, func(o objects.RepositoryObject) bool {
			return !o.HoldsData() || o.From != "" || len(o.Guess.Details) > 0 || !c.trial.Sample.RefersTo(o)
		})
	}
	return all
}
