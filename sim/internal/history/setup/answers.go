package setup

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/installations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Answers are the user's answers as they apply to a subject.
type Answers struct {
	operator.List
	subject *OperatorUnderTest
}

// AnswersOf returns the answers in the project file of a subject.
func AnswersOf(s *OperatorUnderTest) Answers {
	return Answers{s.Project.Answers, s}
}

// An AnsweredObject is an object that one of the user's answers adds to the cluster.
type AnsweredObject struct {
	objects.RepositoryObject
	Pos syntax.Pos
	// with are all the objects in the file of a sample.
	with []objects.RepositoryObject
}

// steer returns the choices of discovery in dir, with the answers for those that no flag has made.
func (as Answers) steer(dir string, choice discover.Options) discover.Options {
	s, all := as.subject, as.List
	relative := func(path string) string {
		within, _ := filepath.Rel(dir, path) // cannot fail: both paths are absolute
		if !filepath.IsLocal(within) {       // discovery moves up from a module to the folder that has its CRDs
			within, _ = filepath.Rel(userfile.RealPath(userfile.Absolute(filepath.Dir(s.Project.Path))), path)
		}
		return within
	}
	if a := all.Main(); a.Main != "" && choice.Main == "" {
		choice.Main = relative(a.Main)
	}
	if a := all.Installation(); a.Installation != "" && choice.Installation == "" {
		choice.Installation = relative(a.Installation)
	}
	if choice.Values == nil {
		choice.Values = all.ChartValues()
	}
	return choice
}

// blame adds to an error of discovery the answers that have steered discovery.
func (as Answers) blame(err error) error {
	s, all := as.subject, as.List
	if errors.Is(err, installations.ErrNoChart) && s.Choice.Values != nil {
		return fmt.Errorf("--values: %w; name the chart in the answer {installation: FOLDER} of vmreplay.yaml, or remove the flag", err)
	}
	if errors.Is(err, installations.ErrNoChart) {
		return fmt.Errorf("%s: chartValues: %w; name the chart in the answer {installation: FOLDER}, or delete the values", all.FirstWithChartValues().Pos, err)
	}
	if a := all.Main(); a.Main != "" && s.Choice.Main == "" {
		err = fmt.Errorf("%w\n%s: this answer sets --main", err, a.Pos)
	}
	if a := all.Installation(); a.Installation != "" && s.Choice.Installation == "" {
		err = fmt.Errorf("%w\n%s: this answer sets --installation", err, a.Pos)
	}
	return err
}

// InstallationIsChosen reports whether a flag or an answer decides about the installation.
func (as Answers) InstallationIsChosen() bool {
	s, all := as.subject, as.List
	return s.Choice.Installation != "" || s.Choice.Deployment != "" || all.Installation().Installation != "" || s.Choice.Values != nil || all.ChartValues() != nil
}

// apply adds the user's answers to the pod, the installation and the samples.
func (as Answers) apply() error {
	s := as.subject
	o, all := s.Operator, as.List
	s.unanswered, o.Pod = o.Pod, all.Apply(o.Pod, filepath.Join(o.Dir, o.Programs[0].Dir))
	objects, err := as.readManifests("object", func(a *operator.Answer) *operator.Manifests { return &a.Object })
	samples, samplesErr := as.readManifests("sample", func(a *operator.Answer) *operator.Manifests { return &a.Sample })
	errs := []error{as.checkFit(), err, samplesErr, conflictAmong(objects, func(a *AnsweredObject) string { return "the " + a.Ref().String() }),
		conflictAmong(samples, func(a *AnsweredObject) string {
			return "the sample of the kind " + a.GroupVersionKind().GroupKind().String()
		})}
	explain := func(a *AnsweredObject, err error) {
		if err != nil {
			mask.LearnFields(a.RepositoryObject.Object)
			errs = append(errs, fmt.Errorf("%s: the API server would reject the %s %s: %s", a.Pos, a.GetKind(), a.GetName(), mask.Foreign(err.Error())))
		}
	}
	// An object needs its CRD, and replaces the copy that comes with a sample.
	for _, a := range objects {
		if a.GetKind() == crdKind {
			explain(&a, discover.Install(o, a.RepositoryObject))
		}
	}
	for _, a := range samples {
		explain(&a, discover.UseSample(o, a.RepositoryObject, a.with, len(s.Choice.Kinds) == 0 && len(s.Choice.Reported) == 0))
	}
	s.Answered = slices.DeleteFunc(objects, func(a AnsweredObject) bool { return a.GetKind() == crdKind })
	for _, a := range s.Answered {
		explain(&a, discover.Install(o, a.RepositoryObject))
	}
	s.AnsweredSamples = samples
	return errors.Join(errs...)
}

const crdKind = "CustomResourceDefinition"

// readManifests returns the objects in one field of the answers.
func (as Answers) readManifests(name string, field func(*operator.Answer) *operator.Manifests) (all []AnsweredObject, _ error) {
	s := as.subject
	var errs []error
	for _, a := range as.List {
		m := field(&a)
		if !m.IsSet() || name == "sample" && len(s.Choice.Reported) > 0 { // a bug report brings its own samples
			continue
		}
		from := fmt.Sprintf("%s:%d", filepath.Base(a.Pos.File), a.Pos.Line)
		text, err := json.Marshal(m.Content)
		if m.Path != "" {
			from, _ = filepath.Rel(s.Operator.Dir, m.Path) // cannot fail: both paths are absolute
			text, err = os.ReadFile(m.Path)
		}
		var found []objects.RepositoryObject
		if err == nil {
			found, err = objects.ParseManifest(from, text)
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %s: cannot read %s: %w", a.Pos, name, from, syntax.Cause(err)))
		case len(found) == 0 || slices.ContainsFunc(found, func(o objects.RepositoryObject) bool { return o.GetName() == "" }):
			errs = append(errs, fmt.Errorf("%s: %s: expected a manifest with apiVersion, kind and metadata.name", a.Pos, name))
		case name == "sample":
			all = append(all, AnsweredObject{discover.SampleAmong(s.Operator, found), a.Pos, found})
		default:
			for _, o := range found {
				all = append(all, AnsweredObject{RepositoryObject: o, Pos: a.Pos})
			}
		}
	}
	return all, errors.Join(errs...)
}

// conflictAmong returns an error if two objects have the same description.
func conflictAmong(all []AnsweredObject, describe func(*AnsweredObject) string) error {
	first := map[string]syntax.Pos{}
	for i := range all {
		what := describe(&all[i])
		if at, known := first[what]; known {
			return fmt.Errorf("%s: %s is already set by the answer on line %d: keep one of the two", all[i].Pos, what, at.Line)
		}
		first[what] = all[i].Pos
	}
	return nil
}

// haveSample reports whether the user has stated the sample of a kind.
func (as Answers) haveSample(like *discover.Sample) bool {
	s := as.subject
	return slices.ContainsFunc(s.AnsweredSamples, func(a AnsweredObject) bool {
		return a.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind()
	})
}

// ProjectPrograms is Programs as vmreplay.yaml lists them. The operator's pod lacks the answers, because the same file
// adds those whenever it is read.
func (as Answers) ProjectPrograms() []project.Program {
	s := as.subject
	all := s.Programs("")
	all[0].Pod = as.Revert(all[0].Pod, s.unanswered)
	return all
}

// overridden returns the answer that passes a flag which the command line passes too. Its fields are empty if there is none.
func (as Answers) overridden() operator.Answer {
	s := as.subject
	for _, arg := range s.Choice.Args {
		if a := as.Passing(operator.FlagName(arg)); a.Args != nil {
			return a
		}
	}
	return operator.Answer{}
}

// checkFit fails if other commands would not start the operator as this one does.
func (as Answers) checkFit() error {
	s, all := as.subject, as.List
	if a := all.Main(); a.Main != "" && s.Choice.Main == "" && s.Tree == nil && PodOf(s.Project, scenariofiles.OperatorTree) != nil {
		return fmt.Errorf("%s: main: the tree %s in the same file runs another package: change the package of that tree, or delete the tree", a.Pos, scenariofiles.OperatorTree)
	}
	switch a := as.overridden(); {
	case !s.Installing || len(all) == 0:
	case a.Args != nil:
		return fmt.Errorf("%s: this answer passes a flag that also follows \"--\", and init cannot store both: change the answer instead", a.Pos)
	case s.ProjectPath() != s.Project.Path:
		return fmt.Errorf("%s: init writes %s, which would hide these answers: move them there", all[0].Pos, s.ProjectPath())
	}
	return nil
}

// dropUnknownFlag is discover.Operator.DropUnknownFlag for all arguments but those of the answers.
func (as Answers) dropUnknownFlag(unknown string) (dropped []string) {
	s := as.subject
	o, all := s.Operator, as.List
	if unknown == "" || all.Passing(unknown).Args != nil { // the user has to correct the answer
		return nil
	}
	answered := o.Pod
	o.Pod = all.Revert(o.Pod, s.unanswered)
	if dropped = o.DropUnknownFlag(unknown); len(dropped) > 0 {
		answered = all.Apply(o.Pod, filepath.Join(o.Dir, o.Programs[0].Dir))
	}
	o.Pod = answered
	return dropped
}

func (as Answers) setVariable(name string) bool {
	return slices.ContainsFunc(as.List, func(a operator.Answer) bool { return a.Env == name })
}
