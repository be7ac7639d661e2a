package setup

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// Store writes the choices to GuessesFile, unless the user has edited that file. withStubs is false if the replies and
// neighbours go to vmreplay.yaml instead.
func (ch *Chooser) Store(withStubs bool) error {
	if len(ch.chosen) == 0 { // the operator did not run, so an earlier file knows more
		return nil
	}
	text, err := ch.choices(withStubs).text()
	if err != nil {
		return err
	}
	path := ch.Subject.GuessesPath()
	written, err := generated.Write(path, text)
	if written && err == nil {
		ch.Log.Notifyf(render.Wrote, "what was chosen and guessed to %s; review it", path)
	} else if err == nil {
		ch.Log.Notify(render.Kept, path+", which you edited; delete it to generate it again")
	}
	return err
}

// choices returns what the search has chosen. It keeps what an earlier file says about the kinds that were not searched.
func (ch *Chooser) choices(withStubs bool) *choices {
	c := &choices{APIVersion: scenario.APIVersion, Kind: guessesKind}
	earlier := cmp.Or(ch.Subject.earlier, &choices{})
	for _, g := range ch.Guesses.All {
		about := storedGuess{Guess: g.Text, Why: g.Why, Details: g.Details}
		switch value := (storedValue{Value: g.Value, storedGuess: about}); {
		case g.Kind == GuessedProgram:
			c.Program = &value
		case g.Kind == GuessedInstallation:
			c.Installation = &value
		case g.Kind == GuessedSettings:
			c.Settings = &value
		case g.Kind == GuessedFlag:
			c.Args = append(c.Args, value)
		case g.Kind == GuessedVariable:
			c.Env = append(c.Env, value)
		case g.Kind == GuessedFile:
			v, _ := fileAt(ch.Subject.Operator, g.Value)
			c.Files = append(c.Files, storedFile{Path: g.Value, From: v.From, Text: v.Text, storedGuess: about})
		case g.Kind == GuessedReply && withStubs:
			a := g.Stub
			c.Replies = append(c.Replies, storedReply{storedGuess: about, Type: adviceTypes[a.Kind], Subject: a.Subject, Service: a.Service, Match: a.Match, Port: a.Port})
		}
	}
	if withStubs {
		c.Stubs = ch.Subject.Operator.Stubs
	}
	for _, sample := range ch.chosen {
		if a := ch.Attempts[sample]; a.Stage == guess.Admitted && !AnswersOf(ch.Subject).haveSample(sample) {
			c.Samples = append(c.Samples, storeSample(sample, a.Ready()))
		}
	}
	if ch.modesChosen && !ch.Scope.Interrupted() && len(ch.Subject.Choice.Kinds) == 0 { // stored modes apply to all kinds
		c.Modes = storeModes(ch.inModes)
	}
	if len(ch.Subject.Choice.Kinds) > 0 || ch.Scope.Interrupted() {
		c.keepOtherKinds(earlier)
	}
	return c
}

// keepOtherKinds adds the samples of an earlier file whose kinds c lacks. Their replies and modes cannot be told
// apart from those of c's kinds, so all the earlier ones stay.
func (c *choices) keepOtherKinds(earlier *choices) {
	others := slices.DeleteFunc(slices.Clone(earlier.Samples), func(s storedSample) bool { return c.sampleOf(s.Kind) != nil })
	if len(others) == 0 {
		return
	}
	c.Samples, c.Modes = append(c.Samples, others...), earlier.Modes
	merged := stubList{}
	merged.addAll(c.Stubs)
	merged.addAll(earlier.Stubs)
	c.Stubs = map[string][]any{}
	for keyword, entries := range merged {
		for _, entry := range entries {
			c.Stubs[keyword] = append(c.Stubs[keyword], entry)
		}
	}
	for _, reply := range earlier.Replies {
		if !slices.ContainsFunc(c.Replies, func(own storedReply) bool { return own.Guess == reply.Guess }) {
			c.Replies = append(c.Replies, reply)
		}
	}
}

func qualifiedKind(s *discover.Sample) string { return s.GroupVersionKind().GroupKind().String() }

func storeSample(s *discover.Sample, ready bool) storedSample {
	stored := storedSample{Kind: qualifiedKind(s), From: s.From, Name: cmp.Or(s.RenamedFrom, s.GetName()), Labels: s.AddedLabels, PodsFinish: s.PodsFinish, Ready: ready}
	if s.RenamedFrom != "" {
		stored.Rename = s.GetName()
	}
	for _, ref := range s.Omitted {
		stored.Without = append(stored.Without, ref.Kind+"/"+ref.Name)
	}
	created := createdFirst
	for i := range s.Related {
		if o := &s.Related[i]; o.Guess == nil {
			created = createdLast
		} else {
			stored.Objects = append(stored.Objects, storeObject(o, created))
		}
	}
	for i := range s.Foreign {
		if o := &s.Foreign[i]; o.Guess != nil {
			stored.Objects = append(stored.Objects, storeObject(o, createdGiven))
		}
	}
	return stored
}

// storeModes lists the modes of some samples, which are sorted by mode.
func storeModes(samples []*discover.Sample) *[]storedMode {
	all := []storedMode{}
	for _, s := range samples {
		if len(all) == 0 || all[len(all)-1].Mode != s.Mode.String() {
			all = append(all, storedMode{Mode: s.Mode.String()})
		}
		last := &all[len(all)-1]
		last.Kinds = append(last.Kinds, qualifiedKind(s))
	}
	return &all
}
