package findings

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// This file has what a search leaves to --replay: the analyses that its end has cut short, and the shrinking of advice.

// offerReplay stores the race of the latest note, and adds its command to that note. race may be nil.
func (l *SuiteCollector) offerReplay(race *races.Race, purpose string) {
	if race == nil {
		return
	}
	n := &l.report.Suite.Notes[len(l.report.Suite.Notes)-1]
	if err := racefile.Remember(l.Built, race); err != nil {
		n.Text += "; it has no replay, because the cache cannot be written: " + err.Error()
		return
	}
	n.ID = race.ID
	n.Text += "; " + ReplayCommand(race.ID) + " " + purpose
}

// doubtUnfinished leaves the search without a verdict on a finding whose analysis was cut short. The rest of the analysis may
// change the ID and the class, on which the baseline and --fail-on depend, or may excuse the failure.
func (l *SuiteCollector) doubtUnfinished(f *finding.Finding) {
	f.Doubt = "more time for its analysis, which may correct the cause and the class"
	f.Remedy = "its replay finishes the analysis"
	l.note(NoteUnsettled, verdict.Unfinished, "the search ended before it had finished the analysis of %s; %s does that", f.ID, f.Replay)
	l.report.Suite.Notes[len(l.report.Suite.Notes)-1].ID = f.ID
}

// finish completes the analysis of a finding if need be, and stores the result. It returns the finding to replay, or nil
// if the analysis shows that there is none.
func (l *SuiteCollector) finish(ctx context.Context, f *racefile.RaceFile, seed uint64, progress io.Writer) (*racefile.RaceFile, error) {
	if !f.Race.IsUnfinished {
		return f, nil
	}
	o := l.Judging
	console.Say(progress, "finishing the analysis of "+f.Race.ID)
	searched := *l.Built
	searched.Seed = cmp.Or(f.Race.SearchSeed, seed)
	found, err := search.Finish(ctx, &searched, &f.Race, search.Options{Run: o.Runner, Jobs: o.Jobs})
	switch {
	case err != nil:
		return nil, err
	case len(found.Races) > 0:
		return l.replace(f, found.Races[0]), nil
	case len(found.Excused) == 0:
		return f, nil
	}
	l.noteExcuse(found.Excused[0])
	if f.IsSaved() {
		l.note(NoteSaved, verdict.Passed, "%s holds no finding: delete the file", userfile.Relative(f.Path))
	}
	return nil, nil
}

// replace returns the file of a finished race. Only --save changes the repository, so that file may not be written yet.
func (l *SuiteCollector) replace(unfinished *racefile.RaceFile, race *races.Race) *racefile.RaceFile {
	id := unfinished.Race.ID
	f := racefile.Of(l.Built, race)
	f.Accepted = unfinished.Accepted
	f.Path = unfinished.Path
	if unfinished.IsSaved() {
		f.Race.ID = id // the name of the file has that ID, and a baseline may have it
		l.note(NoteSaved, verdict.Passed, "the analysis of %s is finished%s", id, l.unlessSaving(updateHint(f)))
		return f
	}
	path, err := f.Supersede(id)
	if err != nil {
		l.note(NoteSaved, verdict.Passed, "the finished analysis of %s is not stored, because the cache cannot be written: %v", id, err)
		return f
	}
	f.Path = path
	if race.ID != id {
		l.note(NoteSaved, verdict.Passed, "the analysis of %s is finished, and its finding has the ID %s in vmreplay's cache", id, race.ID)
	}
	return f
}

// noteReplayedAdvice enters a replay of advice with the outcome similar.Fails or similar.Passes.
func (l *SuiteCollector) noteReplayedAdvice(r replay.Replayed) {
	race := r.Race
	if r.Outcome == similar.Passes {
		l.note(NoteAdvice, verdict.Passed, "%s (%s) no longer shows in its schedule; one schedule proves little, so search again", race.ID, race.Advice)
		return
	}
	when := "without any fault"
	if trigger := briefTrigger(race); len(trigger) > 0 {
		when = "if " + strings.Join(trigger, ", and ")
	}
	text := fmt.Sprintf(`%s, in "%s", %s`, r.Failure.Message, race.Test.Name, when)
	l.note(NoteAdvice, verdict.Passed, "%s; vmreplay show %s prints the steps", text, race.ID)
}
