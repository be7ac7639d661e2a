package setup

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// discover examines the repository in dir, with the installation and settings that its GuessesFile names. The user's
// flags take precedence.
func (s *OperatorUnderTest) discover(dir string, choice discover.Options) error {
	if err := s.readGuesses(dir); err != nil {
		return err
	}
	if c := s.stored; c != nil && c.Program != nil && choice.Main == "" && discover.IsProgram(filepath.Join(dir, c.Program.Value)) {
		choice.Main = c.Program.Value
	}
	guessed := choice
	if c := s.stored; c != nil && choice.Installation == "" && choice.Deployment == "" && choice.Settings == "" && choice.Values == nil {
		guessed.Installation, guessed.Settings = cmp.Or(c.Installation, &storedValue{}).Value, cmp.Or(c.Settings, &storedValue{}).Value
	}
	o, err := discover.FindContext(s.Scope.Context(), dir, guessed)
	s.installedAsStored = guessed.Installation != choice.Installation || guessed.Settings != choice.Settings
	if err != nil && s.installedAsStored {
		if o, err = discover.FindContext(s.Scope.Context(), dir, choice); err == nil {
			s.Log.Notifyf(render.Warning, "%s is ignored, because its installation %s is gone; vmreplay init searches again", guessesIn(dir), guessed.Installation)
			s.stored, s.installedAsStored = nil, false
		}
	}
	if err == nil && s.Project != nil {
		o.ProjectSettings = s.Project.Settings
	}
	if s.Operator = o; err != nil || o.Dir == dir {
		return err
	}
	// The file belongs in the folder that has the CRDs, which only discovery can tell.
	if err := s.readGuesses(o.Dir); err != nil || s.stored == nil || s.stored.Program == nil && s.stored.Installation == nil && s.stored.Settings == nil {
		return err
	}
	if s.stored.Program == nil {
		choice.Main = o.Programs[0].Dir
	}
	return s.discover(o.Dir, choice)
}

// readGuesses reads the GuessesFile in dir. A command that stores its choices searches again, unless the user has
// edited the file.
func (s *OperatorUnderTest) readGuesses(dir string) error {
	c, edited, err := readChoices(guessesIn(dir))
	s.earlier, s.stored = c, nil
	if edited || !s.Storing {
		s.stored = c
	}
	return err
}

// HasStoredChoices reports whether the choices of an earlier search apply.
func (s *OperatorUnderTest) HasStoredChoices() bool { return s.stored != nil }

// usesStoredReplies reports whether the stored replies apply. The stubs of a scenario hide those of vmreplay.yaml, so
// the stored ones give way as soon as the user has written any. What then stays unanswered is searched again.
func (s *OperatorUnderTest) usesStoredReplies() bool {
	p := s.Project
	return s.stored != nil && len(p.Systems)+len(p.Applications)+len(p.Exec)+len(p.Logs) == 0
}

// Restore applies the stored choices that concern all samples, and records them as guesses. FirstAttempt applies those
// of a sample.
func (ch *Chooser) Restore() {
	s, o := ch.Subject, ch.Subject.Operator
	if s.earlier == nil {
		return
	}
	if s.stored != nil {
		ch.Log.Notifyf(render.Kept, "the choices in %s, without a new search", s.GuessesPath())
	}
	for _, arg := range s.earlier.Args { // init has also copied them to vmreplay.yaml, but they remain guesses
		if !slices.Contains(o.Pod.Args, arg.Value) && s.stored != nil && !setsFlag(o.Pod.Args, arg.Value) {
			o.Pod.Args = withArg(o.Pod.Args, arg.Value)
		}
		if slices.Contains(o.Pod.Args, arg.Value) && AnswersOf(s).Passing(operator.FlagName(arg.Value)).Args == nil {
			ch.restoreGuess(Guess{Kind: GuessedFlag, Value: arg.Value, Always: true}, arg.storedGuess)
		}
	}
	ch.restoreVariables()
	ch.restoreFiles()
	if s.stored == nil {
		return
	}
	if v := s.stored.Program; v != nil && v.Value == s.Operator.Programs[0].Dir {
		ch.restoreGuess(Guess{Kind: GuessedProgram, Value: v.Value, Topic: render.Replaced}, v.storedGuess)
	}
	if v := s.stored.Installation; v != nil && s.installedAsStored {
		ch.restoreGuess(Guess{Kind: GuessedInstallation, Value: v.Value, Topic: render.Replaced}, v.storedGuess)
	}
	if v := s.stored.Settings; v != nil && s.installedAsStored {
		ch.restoreGuess(Guess{Kind: GuessedSettings, Value: v.Value}, v.storedGuess)
	}
	ch.restoreStubs()
}

// setsFlag reports whether some arguments give the flag of arg a value. If arg is a subcommand, it reports whether they
// begin with one.
func setsFlag(args []string, arg string) bool {
	if !strings.HasPrefix(arg, "-") {
		return len(args) > 0 && !strings.HasPrefix(args[0], "-")
	}
	return slices.ContainsFunc(args, func(other string) bool {
		return strings.HasPrefix(other, "-") && operator.FlagName(other) == operator.FlagName(arg)
	})
}

// restoreGuess records a stored guess, unless the user has confirmed it by deleting its text.
func (ch *Chooser) restoreGuess(g Guess, about storedGuess) {
	if about.Guess != "" {
		g.Text, g.Why, g.Details = about.Guess, about.Why, about.Details
		ch.Guesses.Add(g)
	}
}

func (ch *Chooser) restoreStubs() {
	s, stubs := ch.Subject, discover.StubEntries{}
	for keyword, entries := range s.stored.Stubs {
		if keyword == neighboursKeyword {
			entries = slices.DeleteFunc(slices.Clone(entries), func(entry any) bool { return replacesNeighbour(s.Project.Neighbours, entry) })
		} else if !s.usesStoredReplies() {
			continue
		}
		if len(entries) > 0 {
			stubs[keyword] = entries
		}
	}
	s.Operator.Stubs = stubs
	for _, entry := range stubs[neighboursKeyword] {
		if fields, is := entry.(map[string]any); is { // loading a scenario reports any other entry
			ch.Guesses.Add(s.neighbourGuess(fields))
		}
	}
	for _, reply := range s.stored.Replies {
		for kind, name := range adviceTypes {
			if name == reply.Type && s.usesStoredReplies() {
				ch.restoreGuess(Guess{Stub: run.Advice{Kind: kind, Subject: reply.Subject, Service: reply.Service, Match: reply.Match, Port: reply.Port}}, reply.storedGuess)
			}
		}
	}
}

// replacesNeighbour reports whether one of the user's neighbours does the job of a stored entry.
func replacesNeighbour(own []scenario.Neighbour, entry any) bool {
	fields, _ := entry.(map[string]any)
	finalizer, _ := fields["removesFinalizer"].(string)
	return slices.ContainsFunc(own, func(n scenario.Neighbour) bool {
		return n.Kind == fields["kind"] && (finalizer == "" && n.Status != nil || finalizer != "" && n.RemovesFinalizer == finalizer)
	})
}

// sampleOf returns the entry for a qualified kind, or nil.
func (c *choices) sampleOf(kind string) *storedSample {
	if i := slices.IndexFunc(c.Samples, func(s storedSample) bool { return s.Kind == kind }); i >= 0 {
		return &c.Samples[i]
	}
	return nil
}

// holds reports whether a sample still gets as far as it did when it was stored.
func (s *storedSample) holds(a *Attempt) bool {
	return a.Stage == guess.Admitted && (a.Ready() || !s.Ready)
}

// restoreSample replaces a sample with the stored one of its kind, and returns that entry. It returns nil if none applies.
func (ch *Chooser) restoreSample(sample *discover.Sample) *storedSample {
	s := ch.Subject
	if s.stored == nil || len(s.Choice.Reported) > 0 || AnswersOf(s).haveSample(sample) || sample.Mode != nil { // a sample in a mode is a copy of the restored one
		return nil
	}
	stored := s.stored.sampleOf(qualifiedKind(sample))
	if stored == nil {
		return nil
	}
	found, ok := stored.find(*sample)
	if !ok {
		ch.Log.Notifyf(render.Warning, "%s names the %s in %s, which is not among the best samples any more; vmreplay init stores another", s.GuessesPath(), sample.GetKind(), stored.From)
		return nil
	}
	*sample, ch.restored[sample] = stored.applyTo(found), true
	return stored
}

// find returns the sample or alternative from the stored file, preferably the one with the stored name. The line of
// a sample in a Markdown page does not count, because it changes with every edit above it.
func (s *storedSample) find(sample discover.Sample) (found discover.Sample, ok bool) {
	file := func(from string) string {
		name, _, _ := strings.Cut(from, ":")
		return name
	}
	best := 0
	for more := true; more; more = sample.Next() {
		matches := 0
		for _, same := range []bool{true, sample.GetName() == s.Name, sample.From == s.From} {
			if same && file(sample.From) == file(s.From) {
				matches++
			}
		}
		if matches > best {
			found, best = sample, matches
		}
	}
	return found, best > 0
}

// applyTo returns a sample of the repository with the stored changes.
func (s *storedSample) applyTo(sample discover.Sample) discover.Sample {
	if s.Rename != "" {
		sample = *sample.Renamed(s.Rename)
	}
	if len(s.Labels) > 0 {
		sample.AddLabels(s.Labels)
	}
	sample.PodsFinish = s.PodsFinish
	for _, omitted := range s.Without {
		kind, name, _ := strings.Cut(omitted, "/")
		sample.Omit(kind, name)
	}
	byTime := map[string][]objects.RepositoryObject{}
	for _, stored := range s.Objects {
		o := sample.WithReferencedKeys(stored.parsed) // the sample may have come to read another key
		if stored.Created == createdGiven && o.GetUID() == "" {
			o.Unstructured = *o.DeepCopy()
			o.SetUID(types.UID(strings.ToLower(o.GetKind()) + "-" + o.GetName())) // scenarios omit initial objects without one
		}
		if !sample.Has(&o) { // otherwise the repository has come to state it
			byTime[stored.Created] = append(byTime[stored.Created], o)
		}
	}
	sample.Related = slices.Concat(byTime[createdFirst], sample.Related, byTime[createdLast])
	sample.Foreign = slices.Concat(sample.Foreign, byTime[createdGiven])
	return sample
}

// restoreModes returns a copy of each sample for each stored mode in which its kind runs.
func (ch *Chooser) restoreModes(samples []*discover.Sample) (all []*discover.Sample) {
	modes := ch.Subject.Operator.Modes() // it lacks those that the user has turned off with a flag
	for _, stored := range *ch.Subject.stored.Modes {
		i := slices.IndexFunc(modes, func(m discover.Mode) bool { return m.String() == stored.Mode })
		var inMode []*discover.Sample
		for _, sample := range samples {
			if i >= 0 && slices.Contains(stored.Kinds, qualifiedKind(sample)) {
				inMode = append(inMode, sample.InMode(&modes[i]))
			}
		}
		if len(inMode) > 0 {
			ch.guessMode(&modes[i], inMode)
			all = append(all, inMode...)
		}
	}
	return all
}
