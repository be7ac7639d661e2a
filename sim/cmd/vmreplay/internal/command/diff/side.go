package diff

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A side runs scenarios on one revision. The scenarios, their fixtures and the project's stubs always come from the
// working tree, so that both revisions get the same test. The program, the CRDs and the installation are the side's own.
type side struct {
	session   *explore.Session
	selection scenariofiles.Selection
	cases     []scenariofiles.PlannedRun
	// files is nil for the working tree.
	files *revision.Copy
	// setups is the folder in which this revision is prepared for given.operator, or "".
	setups string

	// operator is nil, and the rest is empty, if the user has described the tree.
	operator *pipeline.Pipeline
	// changedCRDs names the file with the CRDs that the other revision lacks or defines differently, if there are any.
	changedCRDs []string
	// own are the installed objects that only this revision has in that form, and foreign those of the other revision.
	own, foreign []objects.RepositoryObject
	// installed holds the objects that either revision installs.
	installed map[identity]bool
}

// run runs the scenario with the index i on this revision. An error means that the scenario does not fit the revision.
func (s *side) run(i int, seed uint64) (*run.Result, error) {
	sc, err := s.adapt(s.cases[i].Scenario)
	if err != nil && s.files != nil {
		err = errors.New(s.files.Relative(err.Error()))
	}
	if err != nil {
		return nil, err
	}
	return s.judge(i, sc, seed), nil
}

// judge runs an adapted form of the scenario with the index i.
func (s *side) judge(i int, sc *run.LoadedScenario, seed uint64) *run.Result {
	c := &s.cases[i]
	return simulator.Judge(s.session.T, sc, c.Variant, s.session.Reports.Options(c.Options(seed)))
}

// install records how the installation of this revision differs from that of the other.
func (s *side) install(own, other *pipeline.Pipeline) error {
	ours, theirs := own.Subject.Operator.InitialObjects(), other.Subject.Operator.InitialObjects()
	s.operator, s.own, s.foreign, s.installed = own, without(ours, theirs), without(theirs, ours), map[identity]bool{}
	for _, o := range slices.Concat(ours, theirs) {
		s.installed[identityOf(o.Object)] = true
	}
	crds := without(own.Subject.Operator.CRDs, other.Subject.Operator.CRDs)
	if len(crds) == 0 {
		return nil
	}
	dir := filepath.Join(own.Scratch.Dir, "changed")
	s.changedCRDs = []string{filepath.Join(dir, history.CRDFile)}
	return history.WriteCRDs(dir, crds)
}

func without(all, others []objects.RepositoryObject) []objects.RepositoryObject {
	return slices.DeleteFunc(slices.Clone(all), func(o objects.RepositoryObject) bool {
		return slices.ContainsFunc(others, func(other objects.RepositoryObject) bool { return reflect.DeepEqual(o.Object, other.Object) })
	})
}

// adapt compiles a scenario of the working tree with the CRDs and the installation of this revision.
func (s *side) adapt(loaded *run.LoadedScenario) (_ *run.LoadedScenario, err error) {
	if loaded.Expanded != nil && s.setups != "" {
		return s.withOwnSetups(loaded)
	}
	m := loaded.Simulator()
	crds := slices.Concat(s.counterparts(m.CRDs()), s.changedCRDs)
	if len(crds) > 0 && len(m.NamedCRDs()) == 0 { // With drops the default CRDs
		if m, err = m.With(m.CRDs()...); err != nil {
			return nil, err
		}
	}
	for _, path := range crds { // one at a time, because a later definition replaces an earlier one
		if m, err = m.With(path); err != nil {
			return nil, err
		}
	}
	sc := *loaded.Scenario
	sc.Given.Objects = s.objects(&sc)
	adapted, err := m.Compile(&sc)
	if origin, _ := generated.AuthorOf(sc.Pos.File); err == nil && s.operator != nil && (origin == generated.Generated || ids.IsSaved(sc.Metadata.Name)) {
		s.operator.Subject.UseCurrentRoles(adapted)
	}
	return adapted, err
}

// counterparts returns this revision's versions of files and folders of the working tree, without unchanged files.
func (s *side) counterparts(paths []string) (all []string) {
	if s.files == nil {
		return nil
	}
	for _, path := range paths {
		own := s.files.Path(userfile.Absolute(path))
		if _, err := os.Stat(own); err != nil || slices.Contains(all, own) {
			continue
		}
		before, notAFile := os.ReadFile(own)
		if after, _ := os.ReadFile(path); notAFile != nil || !bytes.Equal(before, after) {
			all = append(all, own)
		}
	}
	return all
}

// objects returns the initial objects of a scenario. If they include the installation, those that the change touches
// are in the form of this revision. An object that the user wrote into the scenario itself stays.
func (s *side) objects(sc *scenario.Scenario) (all []scenario.Object) {
	changed := map[identity]bool{}
	for _, o := range slices.Concat(s.own, s.foreign) {
		changed[identityOf(o.Object)] = true
	}
	end := -1 // of the installation within all
	for _, o := range sc.Given.Objects {
		id := identityOf(o.Content)
		isInstalled := s.installed[id] && (o.Pos.File != sc.Pos.File || ids.IsSaved(sc.Metadata.Name))
		if !isInstalled || !changed[id] {
			all = append(all, o)
		}
		if isInstalled {
			end = len(all)
		}
	}
	if end < 0 {
		return all
	}
	for i, o := range s.own { // of two objects with the same name, the later one is loaded
		all = slices.Insert(all, end+i, scenario.Object{Content: o.Object, Pos: sc.Pos})
	}
	return all
}

type identity struct{ group, kind, namespace, name string }

func identityOf(content map[string]any) identity {
	o := unstructured.Unstructured{Object: content}
	return identity{o.GroupVersionKind().Group, o.GetKind(), o.GetNamespace(), o.GetName()}
}
