package prepare

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/answers"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/util/links"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// An AnsweredObject is an object that one of the user's answers adds to the cluster.
type AnsweredObject struct {
	discover.Object
	Pos syntax.Pos
	// with are all the objects in the file of a sample.
	with []discover.Object
}

// withAnswers returns the choices of discovery in dir, with the answers for those that no flag has made.
func (s *Subject) withAnswers(dir string, choice discover.Options) discover.Options {
	all := s.Project.Answers
	relative := func(path string) string {
		within, _ := filepath.Rel(dir, path) // cannot fail: both paths are absolute
		if !filepath.IsLocal(within) {       // discovery moves up from a module to the folder that has its CRDs
			within, _ = filepath.Rel(links.Resolve(workdir.Absolute(filepath.Dir(s.Project.Path))), path)
		}
		return within
	}
	if a := all.Main(); a.Main != "" && choice.Main == "" {
		choice.Main = relative(a.Main)
	}
	if a := all.Installation(); a.Installation != "" && choice.Installation == "" {
		choice.Installation = relative(a.Installation)
	}
	choice.Values = all.ChartValues()
	return choice
}

// blameAnswers adds to an error of discovery the answers that have steered discovery.
func (s *Subject) blameAnswers(err error) error {
	all := s.Project.Answers
	if errors.Is(err, discover.ErrNoChart) {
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
func (s *Subject) InstallationIsChosen() bool {
	all := s.Project.Answers
	return s.Choice.Installation != "" || s.Choice.Deployment != "" || all.Installation().Installation != "" || all.ChartValues() != nil
}

// applyAnswers adds the user's answers to the pod, the installation and the samples.
func (s *Subject) applyAnswers() error {
	o, all := s.Operator, s.Project.Answers
	s.unanswered, o.Pod = o.Pod, all.Apply(o.Pod, filepath.Join(o.Dir, o.Programs[0].Dir))
	objects, err := s.readManifests("object", func(a *answers.Answer) *answers.Manifests { return &a.Object })
	samples, samplesErr := s.readManifests("sample", func(a *answers.Answer) *answers.Manifests { return &a.Sample })
	errs := []error{s.checkAnswersFit(), err, samplesErr, conflictAmong(objects, func(a *AnsweredObject) string { return "the " + a.Ref().String() }),
		conflictAmong(samples, func(a *AnsweredObject) string {
			return "the sample of the kind " + a.GroupVersionKind().GroupKind().String()
		})}
	explain := func(a *AnsweredObject, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: the API server would reject the %s %s: %s", a.Pos, a.GetKind(), a.GetName(), bugreport.Redact(err.Error(), a.Object.Object)))
		}
	}
	// An object needs its CRD, and replaces the copy that comes with a sample.
	for _, a := range objects {
		if a.GetKind() == crdKind {
			explain(&a, o.Install(a.Object))
		}
	}
	for _, a := range samples {
		explain(&a, o.UseSample(a.Object, a.with, len(s.Choice.Kinds) == 0 && len(s.Choice.Reported) == 0))
	}
	s.Answered = slices.DeleteFunc(objects, func(a AnsweredObject) bool { return a.GetKind() == crdKind })
	for _, a := range s.Answered {
		explain(&a, o.Install(a.Object))
	}
	s.AnsweredSamples = samples
	return errors.Join(errs...)
}

const crdKind = "CustomResourceDefinition"

// readManifests returns the objects in one field of the answers.
func (s *Subject) readManifests(name string, field func(*answers.Answer) *answers.Manifests) (all []AnsweredObject, _ error) {
	var errs []error
	for _, a := range s.Project.Answers {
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
		var found []discover.Object
		if err == nil {
			found, err = discover.ParseManifest(from, text)
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("%s: %s: cannot read %s: %w", a.Pos, name, from, syntax.Cause(err)))
		case len(found) == 0 || slices.ContainsFunc(found, func(o discover.Object) bool { return o.GetName() == "" }):
			errs = append(errs, fmt.Errorf("%s: %s: expected a manifest with apiVersion, kind and metadata.name", a.Pos, name))
		case name == "sample":
			all = append(all, AnsweredObject{s.Operator.SampleAmong(found), a.Pos, found})
		default:
			for _, o := range found {
				all = append(all, AnsweredObject{Object: o, Pos: a.Pos})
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

// hasAnsweredSample reports whether the user has stated the sample of a kind.
func (s *Subject) hasAnsweredSample(like *discover.Sample) bool {
	return slices.ContainsFunc(s.AnsweredSamples, func(a AnsweredObject) bool {
		return a.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind()
	})
}

// ProjectPrograms is Programs as vmreplay.yaml lists them. The operator's pod lacks the answers, because the same file
// adds those whenever it is read.
func (s *Subject) ProjectPrograms() []project.Program {
	all := s.Programs("")
	all[0].Pod = s.Project.Answers.Revert(all[0].Pod, s.unanswered)
	return all
}

// overriddenAnswer returns the answer that passes a flag which the command line passes too. Its fields are empty if there is none.
func (s *Subject) overriddenAnswer() answers.Answer {
	for _, arg := range s.Choice.Args {
		if a := s.Project.Answers.Passing(answers.FlagName(arg)); a.Args != nil {
			return a
		}
	}
	return answers.Answer{}
}

// checkAnswersFit fails if other commands would not start the operator as this one does.
func (s *Subject) checkAnswersFit() error {
	all := s.Project.Answers
	if a := all.Main(); a.Main != "" && s.Choice.Main == "" && s.Tree == nil && PodOf(s.Project, plan.OperatorTree) != nil {
		return fmt.Errorf("%s: main: the tree %s in the same file runs another package: change the package of that tree, or delete the tree", a.Pos, plan.OperatorTree)
	}
	switch a := s.overriddenAnswer(); {
	case !s.Installing || len(all) == 0:
	case a.Args != nil:
		return fmt.Errorf("%s: this answer passes a flag that also follows \"--\", and init cannot store both: change the answer instead", a.Pos)
	case s.ProjectPath() != s.Project.Path:
		return fmt.Errorf("%s: init writes %s, which would hide these answers: move them there", all[0].Pos, s.ProjectPath())
	}
	return nil
}

// dropUnknownFlag is discover.Operator.DropUnknownFlag for all arguments but those of the answers.
func (s *Subject) dropUnknownFlag(unknown string) (dropped []string) {
	o, all := s.Operator, s.Project.Answers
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
