package pipeline

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Base is the operator at an earlier revision. Its pipeline prints and saves nothing.
type Base struct {
	*Pipeline
	// OnlyConverged, if set, reports that no further takeover is to interrupt the old operator's work.
	OnlyConverged func() bool
	Copy          *revision.Copy
	// Found holds the scenario of each of its findings, by ID.
	Found map[string][]byte
}

// OpenBase discovers the operator in a copy of a revision.
func OpenBase(p *Pipeline, repository *revision.Repository, rev revision.Revision) (*Base, error) {
	files, err := repository.Copy(p.Scope.Context(), rev)
	if err != nil {
		return nil, err
	}
	for _, gap := range files.Gaps() {
		p.Log.Notify(render.Missing, gap)
	}
	b, err := OpenIn(p, files)
	if err != nil {
		files.Remove()
	}
	return b, err
}

// OpenIn is OpenBase for a copy that exists.
func OpenIn(p *Pipeline, files *revision.Copy) (_ *Base, err error) {
	b := &Base{Copy: files, Found: map[string][]byte{}}
	if b.Pipeline, err = openCopy(p, b); err != nil {
		return nil, b.Explain(err)
	}
	return b, nil
}

func openCopy(p *Pipeline, b *Base) (*Pipeline, error) {
	dir := b.Copy.Path(p.Subject.Operator.Dir)
	shareProject(p, b.Copy)
	shareGuesses(p, b.Copy)
	shareFakes(p, b.Copy)
	settings := *p.Options.Search
	settings.Out, settings.Resume, settings.Reports.Files = "", false, nil
	settings.Baseline, settings.Options.Baseline = "", nil
	settings.Saves = false
	o := &Options{Dir: dir, Choice: p.Subject.Choice, RBAC: p.Options.RBAC, Search: &settings, BuildProgress: p.Subject.Progress}
	if main := p.Subject.Operator.Programs[0].Dir; o.Choice.Main != "" || discover.IsProgram(filepath.Join(dir, main)) {
		o.Choice.Main = main
	}
	return Open(p.Scope.Context(), o, Role{Clock: p.Clock, Decide: b.withhold})
}

// shareProject gives a copy the working tree's vmreplay.yaml if it has none, so that both revisions get the same settings.
// The folders that the file names come along if the copy lacks them.
func shareProject(p *Pipeline, files *revision.Copy) {
	if p.Subject.Project.Path == "" {
		return
	}
	path := files.Path(userfile.Absolute(p.Subject.Project.Path))
	if _, err := os.Lstat(path); path == "" || err == nil || setup.CopyFile(p.Subject.Project.Path, path) != nil {
		return
	}
	for _, named := range slices.Concat([]string{p.Subject.Home}, p.Subject.Project.Scenarios, p.Subject.Project.CRDs, setup.AnswersOf(p.Subject).Paths()) {
		to := files.Path(userfile.Absolute(named))
		if _, err := os.Lstat(to); named != "" && to != "" && err != nil && os.CopyFS(to, os.DirFS(named)) != nil {
			_ = setup.CopyFile(named, to) // it is no folder; loading the project reports what is still missing
		}
	}
	if _, err := scenariofiles.Project(filepath.Dir(path)); err != nil {
		_ = os.Remove(path)
		p.Log.Notify(render.Warning, fmt.Sprintf("%s runs without the settings of %s, which do not fit it:", files.Revision, project.Name), files.Relative(err.Error()))
	}
}

// shareGuesses gives a copy the working tree's stored choices if it has none. Otherwise the two revisions might run
// with different installations or objects, and the comparison would blame the change for that.
func shareGuesses(p *Pipeline, files *revision.Copy) {
	path := files.Path(userfile.Absolute(p.Subject.GuessesPath()))
	if _, err := os.Lstat(path); !p.Subject.HasStoredChoices() || path == "" || err == nil {
		return
	}
	if err := setup.CopyFile(p.Subject.GuessesPath(), path); err != nil {
		p.Log.Notify(render.Warning, fmt.Sprintf("%s runs without the choices in %s:", files.Revision, p.Subject.GuessesPath()), files.Relative(err.Error()))
	}
}

// shareFakes gives a copy the working tree's fakes of functions, for each package in which it has none. Otherwise the
// comparison would show what the fakes unblock.
func shareFakes(p *Pipeline, files *revision.Copy) {
	module := files.Path(p.Subject.Module())
	if module == "" {
		return
	}
	for _, file := range fakes.Find(p.Subject.Module()) {
		if err := file.CopyTo(module); err != nil {
			p.Log.Notify(render.Warning, fmt.Sprintf("%s runs without the fakes in %s, which do not fit it:", files.Revision, file.Name), files.Relative(err.Error()))
		}
	}
}

// Explain says that an error is the base's, and removes the path of its copy.
func (b *Base) Explain(err error) error {
	return fmt.Errorf("cannot run the operator of %s:\n%s", b.Copy.Revision, b.Copy.Relative(err.Error()))
}

// Close closes the base's pipeline, and removes the copy of the revision.
func (b *Base) Close() {
	b.Pipeline.Close()
	_ = b.CloseJournals(true) // its journals are temporary
	b.Copy.Remove()
}

// ChooseInstallation builds the base, and looks for its best installation until the clock shows end.
func (b *Base) ChooseInstallation(end time.Duration) error {
	best, err := b.WithBestInstallation(end)
	if err != nil {
		return b.Explain(err)
	}
	b.Pipeline = best
	return nil
}

// prepare chooses the samples of the base, without a search.
func (b *Base) prepare(t *loop.T) error {
	b.Attach(t)
	_, err := b.Learner.CreateSamples(t)
	if err == nil && len(b.Subject.Creations()) == 0 {
		err = errors.New("it has no sample that runs")
	}
	if err != nil {
		return b.Explain(err)
	}
	return nil
}

// withhold remembers the scenario of every finding, for a replay on the working tree.
func (b *Base) withhold(c triage.Arrival) triage.Decision {
	if c.IsNew {
		b.Found[c.Finding.ID] = c.Scenario()
	}
	return triage.Withhold
}
