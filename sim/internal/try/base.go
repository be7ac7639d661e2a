package try

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/search"
)

// A base is the operator at an earlier revision, in a session of its own that prints and saves nothing.
type base struct {
	*session
	copy *revision.Copy
	// found holds the scenario of each of its findings, by ID.
	found map[string][]byte
}

// openBase discovers the operator in a copy of a revision.
func (s *session) openBase(repository *revision.Repository, rev revision.Revision) (*base, error) {
	files, err := repository.Copy(s.ctx, rev)
	if err != nil {
		return nil, err
	}
	for _, gap := range files.Gaps() {
		s.notify(Missing, gap)
	}
	b := &base{copy: files, found: map[string][]byte{}}
	if b.session, err = s.openCopy(b); err != nil {
		files.Remove()
		return nil, b.explain(err)
	}
	return b, nil
}

func (s *session) openCopy(b *base) (*session, error) {
	dir := b.copy.Path(s.operator.Dir)
	s.shareProject(b.copy)
	searcher := *s.Search
	searcher.Out, searcher.Baseline, searcher.Options.Baseline, searcher.Reports.Files, searcher.Resume = "", "", nil, nil, false
	o := &Options{
		Dir: dir, Choice: s.Choice, RBAC: s.RBAC, Search: &searcher, BuildProgress: s.BuildProgress,
		OnNotice: func(Notice) {}, OnFinding: func(string) {}, intercept: b.keep, clock: s.clock,
	}
	if main := s.operator.Programs[0].Dir; o.Choice.Main != "" || discover.IsProgram(filepath.Join(dir, main)) {
		o.Choice.Main = main
	}
	return open(s.ctx, o, "")
}

// shareProject gives a copy the session's vmreplay.yaml if it has none, so that both revisions get the same settings.
// The folders that the file names come along if the copy lacks them.
func (s *session) shareProject(files *revision.Copy) {
	if s.project.Path == "" {
		return
	}
	path := files.Path(absolute(s.project.Path))
	if _, err := os.Lstat(path); path == "" || err == nil || copyFile(s.project.Path, path) != nil {
		return
	}
	for _, named := range slices.Concat([]string{s.files.home}, s.project.Scenarios, s.project.CRDs) {
		to := files.Path(absolute(named))
		if _, err := os.Lstat(to); named != "" && to != "" && err != nil && os.CopyFS(to, os.DirFS(named)) != nil {
			_ = copyFile(named, to) // it is no folder; loading the project reports what is still missing
		}
	}
	if _, err := plan.Project(filepath.Dir(path)); err != nil {
		_ = os.Remove(path)
		s.notify(Warning, fmt.Sprintf("%s runs without the settings of %s, which do not fit it:", files.Revision, project.Name), files.Relative(err.Error()))
	}
}

// explain says that an error is the base's, and removes the path of its copy.
func (b *base) explain(err error) error {
	return fmt.Errorf("cannot run the operator of %s:\n%s", b.copy.Revision, b.copy.Relative(err.Error()))
}

func (b *base) close() {
	b.session.close()
	_ = b.searcher.Close(true) // its journals are temporary
	b.copy.Remove()
}

// chooseInstallation builds the base, and looks for its best installation until the clock shows end.
func (b *base) chooseInstallation(end time.Duration) error {
	best, err := b.withBestInstallation("", end)
	if err != nil {
		return b.explain(err)
	}
	b.session = best
	return nil
}

// prepare chooses the samples of the base, without a search.
func (b *base) prepare() error {
	_, _, err := b.learnPlain()
	if err == nil && len(b.creations()) == 0 {
		err = errors.New("it has no sample that runs")
	}
	if err != nil {
		return b.explain(err)
	}
	return nil
}

// keep remembers the scenario of a finding instead of saving it.
func (b *base) keep(f *search.Finding, scenario []byte) bool {
	b.found[f.ID] = scenario
	return true
}

// creations returns the scenario that only creates the sample, for each sample that runs.
func (s *session) creations() (all []*workload.Scenario) {
	for i := range s.operator.Samples {
		if sample := &s.operator.Samples[i]; !s.skipped[sample] {
			all = append(all, workload.ForSample(s.operator, sample).Creation[0])
		}
	}
	return all
}

// adapt returns a scenario of either revision as this session runs it, without learned checks.
func (s *session) adapt(sc *workload.Scenario) *workload.Scenario {
	own := *sc
	own.Name, own.Operator, own.Checks = sc.Prefix()+"-compared", s.operator, oracle.Checks{}
	return &own
}

// runAdapted runs a scenario of either revision once. It returns nil if this revision's CRDs reject its objects.
func (s *session) runAdapted(sc *workload.Scenario, seed uint64) *sim.Result {
	path, err := s.writeScenario(s.adapt(sc))
	if err != nil {
		return nil
	}
	r, _ := s.runFile(s.selection(), path, func(_ *plan.Case, o *sim.Options) { o.Seed = seed })
	return r
}

// runFile runs the scenario at path once, after adjust has changed it or its options.
func (s *session) runFile(selection plan.Selection, path string, adjust func(*plan.Case, *sim.Options)) (*sim.Result, error) {
	p, err := selection.Plan([]string{path})
	if err != nil {
		return nil, err
	}
	defer p.Close()
	c := &p.Cases[0]
	o := c.Options(cmp.Or(s.searcher.Seed, 1))
	adjust(c, &o)
	return sim.Run(s.Search.T, c.Scenario, c.Variant, o), nil
}
