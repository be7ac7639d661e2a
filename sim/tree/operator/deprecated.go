// Package operator (an implementation detail of vmreplay) finds what it takes to run the operator of a repository, and
// generates scenarios for it. It forwards to the packages discover, history, oracle and diagnose under sim/internal,
// which document the behavior.
//
// Deprecated: Run "vmreplay try" or "vmreplay init" instead. This package gets no new features.
package operator

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/run/state"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
)

const (
	// ProgramName is the name of the operator's process in scenarios and traces.
	ProgramName = discover.ProgramName
	// NoMore names the check that there are never more objects than needed.
	NoMore = oracle.NoMoreThanNeeded
	// KindsFile is the file that WriteKinds writes.
	KindsFile = history.CRDFile
)

type (
	// An Object is a Kubernetes object from a manifest.
	Object = discover.RepositoryObject
	// A Program is a main package.
	Program = discover.Program
	// A Process is an additional process that the operator's manifests start, such as a webhook
	// server.
	Process = discover.Companion
	// Older is the spec that a sample had in the previous release.
	Older = discover.PreviousSpec
	// Answers are the stubs of a scenario, by keyword.
	Answers = discover.StubEntries
)

// A Choice overrides the guesses of Find.
type Choice struct {
	Main       string   // the folder of the operator's main package
	Deployment string   // the name of the Deployment or StatefulSet that runs the operator
	Args       []string // arguments in addition to those of the installation
	Kinds      []string // the kinds whose samples to use; empty for all
	// Installation is the folder or file that installs the operator, relative to the repository.
	Installation string
	// Settings is the preferred folder of configuration objects.
	Settings string
	// Reported are the objects of a bug report, which take the place of the repository's samples.
	Reported []Object
}

func (c *Choice) options() discover.Options {
	return discover.Options{Main: c.Main, Deployment: c.Deployment, Args: c.Args, Kinds: c.Kinds, Installation: c.Installation, Settings: c.Settings, Reported: c.Reported}
}

// Of returns the module root if folder holds a main package, which it then selects. Otherwise it returns folder.
func (c *Choice) Of(folder string) string {
	options := c.options()
	folder = options.Resolve(folder)
	c.Main = options.Main
	return folder
}

// An Operator describes how to run the operator of a repository.
type Operator struct {
	Dir       string
	Programs  []Program
	Source    string
	Pod       lockstep.Pod
	Beside    []Process
	Installed []Object
	Kinds     []Object // the CRDs
	Samples   []Sample
	Missing   []string
	Answers   Answers

	state discover.Operator // for the fields that only package discover has
}

// get converts o. To keep changes to the result, pass it to set.
func (o *Operator) get() *discover.Operator {
	n := o.state
	n.Dir, n.Programs, n.Source, n.Pod, n.Companions = o.Dir, o.Programs, o.Source, o.Pod, o.Beside
	n.Installed, n.CRDs, n.Missing, n.Stubs, n.Samples = o.Installed, o.Kinds, o.Missing, o.Answers, nil
	for i := range o.Samples {
		n.Samples = append(n.Samples, *o.Samples[i].get())
	}
	return &n
}

// set copies n into o. It updates the samples in place, because each Story points to one.
func (o *Operator) set(n *discover.Operator) {
	o.state, o.Dir, o.Programs, o.Source, o.Pod, o.Beside = *n, n.Dir, n.Programs, n.Source, n.Pod, n.Companions
	o.Installed, o.Kinds, o.Missing, o.Answers = n.Installed, n.CRDs, n.Missing, n.Stubs
	for i := range o.Samples {
		o.Samples[i].set(&n.Samples[i])
	}
}

// Find examines the repository in dir.
func Find(dir string, c Choice) (*Operator, error) {
	n, err := discover.Find(dir, c.options())
	if err != nil {
		return nil, err
	}
	o := &Operator{Samples: make([]Sample, len(n.Samples))}
	o.set(n)
	return o, nil
}

// Flags returns the build flags of the program in a folder.
func (o *Operator) Flags(folder string) []string { return o.get().BuildFlags(folder) }

// Foreign returns the kinds of other projects that accompany the samples.
func (o *Operator) Foreign() []apischema.GroupKind { return o.get().ForeignKinds() }

// Adopt makes the objects of other projects the owners of the samples that they refer to.
func (o *Operator) Adopt() {
	n := o.get()
	n.SetForeignOwners()
	o.set(n)
}

// Leave removes the named process from Beside, and reports whether it was there.
func (o *Operator) Leave(name string) bool {
	n := o.get()
	defer o.set(n)
	return n.RemoveCompanion(name)
}

// Define adds the CRDs in files and returns the names of the new ones, separated by commas.
func (o *Operator) Define(files []string) string {
	n := o.get()
	defer o.set(n)
	return strings.Join(n.AddCRDFiles(files), ", ")
}

// Declare adds CRDs and returns the names of the new ones, separated by commas.
func (o *Operator) Declare(all []map[string]any) string {
	n := o.get()
	defer o.set(n)
	return strings.Join(n.AddCRDs(all), ", ")
}

// Forget removes and returns the command-line arguments that the program rejected as unknown in the
// run.
func (o *Operator) Forget(run *engine.Trace) []string {
	n := o.get()
	defer o.set(n)
	return n.DropUnknownFlag(diagnose.UnknownFlag(run))
}

// Minds reports whether any process of the operator is concerned with the sample.
func (o *Operator) Minds(s *Sample, run *engine.Trace) bool {
	sample := s.get()
	defer s.set(sample)
	return diagnose.FindHandler(o.get(), sample, run)
}

// Supply changes the operator and the sample so that the next run has what this run lacked, and
// describes each addition.
func (o *Operator) Supply(s *Story, run *engine.Trace) (added []string) {
	n, sample := o.get(), s.Sample.get()
	for _, addition := range diagnose.Supply(n, sample, s.Older, run) {
		added = append(added, addition.String())
	}
	o.set(n)
	s.Sample.set(sample)
	return added
}

// Defined returns a sample of a kind that the operator defines at run time, or nil.
func (o *Operator) Defined(s *Sample, run *engine.Trace) *Sample {
	found := diagnose.RuntimeSample(o.get(), s.get(), run)
	if found == nil {
		return nil
	}
	return new(Sample).set(found)
}

// Answer adds the stubs for external systems that a run's Result.Remarks suggest, and returns those
// remarks.
func (o *Operator) Answer(remarks []string) (taken []string) {
	all := Answers{}
	maps.Copy(all, o.Answers)
	for _, remark := range remarks {
		suggested := suggestedStubs(remark)
		for key, list := range suggested {
			all[key] = slices.Concat(all[key], list)
		}
		if len(suggested) > 0 {
			taken = append(taken, remark)
		}
	}
	o.Answers = all
	return taken
}

// AnswerOn is like Answer, but only for hosts that have a stub already. It reports whether it added any.
func (o *Operator) AnswerOn(remarks []string) bool {
	host := func(stub any) any {
		fields, _ := stub.(map[string]any)
		return fields["host"]
	}
	known := o.Answers["systems"]
	return len(known) <= diagnose.MaxHostStubs && len(o.Answer(slices.DeleteFunc(slices.Clone(remarks), func(remark string) bool {
		return !slices.ContainsFunc(suggestedStubs(remark)["systems"], func(stub any) bool {
			return slices.ContainsFunc(known, func(other any) bool { return host(other) == host(stub) })
		})
	}))) > 0
}

// suggestedStubs parses the YAML snippet below the first line of a remark. The signatures of Answer and
// AnswerOn take text; diagnose.AddStubs takes typed advice.
func suggestedStubs(remark string) (all Answers) {
	_, snippet, _ := strings.Cut(remark, "\n")
	if yaml.Unmarshal([]byte(snippet), &all) != nil {
		return nil
	}
	return all
}

// Write writes the CRDs and the installation below dir.
func (o *Operator) Write(dir string) error {
	return errors.Join(o.WriteInstallation(dir), WriteKinds(dir, o.Kinds))
}

// WriteInstallation writes the installation fixture below dir.
func (o *Operator) WriteInstallation(dir string) error {
	return history.WriteInstallation(dir, o.get())
}

// Stories returns the scenarios of all samples.
func (o *Operator) Stories() []*Story {
	var made, lived, referring []*Story
	for i := range o.Samples {
		m, l, r := o.Lives(&o.Samples[i])
		made, lived, referring = append(made, m...), append(lived, l...), append(referring, r...)
	}
	return slices.Concat(made, lived, referring)
}

// Lives returns the creation, lifecycle and reference scenarios of a sample.
func (o *Operator) Lives(sample *Sample) (made, lived, referring []*Story) {
	n := sample.get()
	samples, stories := map[*discover.Sample]*Sample{n: sample}, map[*history.Scenario]*Story{}
	convert := func(scenarios []*history.Scenario) (all []*Story) {
		for _, s := range scenarios {
			if samples[s.Sample] == nil {
				samples[s.Sample] = (&Sample{Of: sample}).set(s.Sample)
			}
			stories[s] = &Story{
				Name: s.Name, Sample: samples[s.Sample], Edit: history.EndsWith[action.Edit](s), Slow: s.Slow, First: s.SampleFirst,
				Changed: history.EndsWith[action.ChangeReference](s), Older: s.Previous, Like: stories[s.Like], Every: s.Period, state: *s, of: o,
			}
			all = append(all, stories[s])
		}
		return all
	}
	all := history.ForSample(o.get(), n)
	return convert(all.Creation), convert(all.Lifecycle), convert(all.References)
}

// A Sample is an object of one kind, with the objects that accompany it.
type Sample struct {
	Object
	MadeUp  bool    // the sample was synthesized from the CRD's schema
	Marked  bool    // the sample is of a built-in kind
	Field   string  // the reference field that this derived sample adds
	Of      *Sample // the sample that this one is derived from
	With    []Object
	Foreign []Object
	Before  *Older

	state discover.Sample // for the fields that only package discover has
}

// get converts s. To keep changes to the result, pass it to set.
func (s *Sample) get() *discover.Sample {
	n := s.state
	n.RepositoryObject, n.Synthesized, n.Builtin, n.ReferenceField, n.Related, n.Foreign, n.Previous = s.Object, s.MadeUp, s.Marked, s.Field, s.With, s.Foreign, s.Before
	return &n
}

func (s *Sample) set(n *discover.Sample) *Sample {
	*s = Sample{Object: n.RepositoryObject, MadeUp: n.Synthesized, Marked: n.Builtin, Field: n.ReferenceField, Of: s.Of, With: n.Related, Foreign: n.Foreign, Before: n.Previous, state: *n}
	return s
}

// Next replaces the sample with the next one of its kind, and reports whether there was one.
func (s *Sample) Next() bool {
	n := s.get()
	defer s.set(n)
	return n.Next()
}

// Process returns the name of the process that reconciles the sample.
func (s *Sample) Process() string { return s.get().Process() }

// Trouble returns the problem that the sample's status or last Event reports, or "".
func (s *Sample) Trouble(run *engine.Trace) string { return diagnose.StatusProblem(s.get(), run) }

// Complaint returns the last error that an otherwise idle operator logged about the sample, or "".
func (s *Sample) Complaint(run *engine.Trace) string { return diagnose.LoggedError(s.get(), run) }

// Unwanted reports whether the operator deleted the sample.
func (s *Sample) Unwanted(run *engine.Trace) bool { return diagnose.DeletedByOperator(s.get(), run) }

// A Story is a generated scenario.
type Story struct {
	Name    string
	Sample  *Sample
	Edit    bool   // the user changes a field
	Slow    bool   // each API request takes a second
	First   bool   // the sample is created before the objects that it refers to
	Changed bool   // the user changes a referenced Secret or ConfigMap
	Older   *Older // the spec that the sample starts with
	Like    *Story // a scenario that must reach the same final state
	Project string // the name of the operator's source tree in vmreplay.yaml
	Without []string
	Ends    []map[string]any
	AtMost  []check.Bound
	Steady  []check.KeepsMaking
	Every   time.Duration // the interval of the sample's cron schedule

	state history.Scenario // for the fields that only package history has
	of    *Operator
}

func (s *Story) get() *history.Scenario {
	n := s.state
	n.Name, n.Slow, n.SampleFirst, n.Previous, n.Project, n.Period = s.Name, s.Slow, s.First, s.Older, s.Project, s.Every
	n.Checks = oracle.Checks{FinalState: s.Ends, AtMost: s.AtMost, Periodic: s.Steady, Skipped: s.Without}
	n.Operator, n.Sample = cmp.Or(s.of, &Operator{}).get(), cmp.Or(s.Sample, &Sample{}).get()
	return &n
}

// Plain reports whether the scenario only creates the sample.
func (s *Story) Plain() bool { return s.get().Plain() }

// Empty reports whether the scenario would duplicate the one that only creates the sample.
func (s *Story) Empty() bool { return s.get().Redundant() }

// YAML returns the scenario file.
func (s *Story) YAML() ([]byte, error) { return s.get().YAML() }

// Spare leaves out general checks, and reports whether it did.
func (s *Story) Spare(checks []string) bool {
	n := s.get()
	skipped := n.SkipChecks(checks)
	s.Without = n.Checks.Skipped
	return skipped
}

// Bind sets AtMost and Steady, adding the group to ambiguous kinds.
func (s *Story) Bind(needed []check.Bound, steady []check.KeepsMaking, known []expr.Kind) {
	n := s.get()
	n.SetBounds(needed, steady, known)
	s.AtMost, s.Steady = n.Checks.AtMost, n.Checks.Periodic
}

// ModuleOf returns the nearest folder at or above folder that has a go.mod, or "".
func ModuleOf(folder string) string { return source.ModuleOf(folder) }

// Declared synthesizes a CRD from the Go types in folders, or returns nil.
func Declared(folders []string, of apischema.GroupResource) map[string]any {
	return discover.CRDFromGoTypes(folders, of)
}

// Awaited returns the resources that the operator's log reports as missing.
func Awaited(run *engine.Trace) []apischema.GroupResource { return diagnose.MissingKinds(run) }

// Looks reports whether the operator sent a request for the sample's kind.
func Looks(s *Sample, run *engine.Trace) bool { return diagnose.RequestsKind(s.get(), run) }

// Acts reports whether the operator wrote anything after the sample was created.
func Acts(s *Sample, run *engine.Trace) bool { return diagnose.Acts(s.get(), run) }

// Vain returns the kinds that a process kept updating without effect, separated by commas.
func Vain(process string, run *engine.Trace) string {
	return strings.Join(diagnose.NoOpUpdates(process, run), ", ")
}

// Ends returns the final state that all runs have in common.
func Ends(process string, runs []*engine.Trace) []map[string]any {
	return state.FinalState(process, runs)
}

// Same returns the parts on which two JSON values agree, and whether there are any.
func Same(a, b any) (any, bool) { return state.Common(a, b) }

// WriteKinds writes CRDs to KindsFile below dir.
func WriteKinds(dir string, all []Object) error { return history.WriteCRDs(dir, all) }

// Put writes a file below dir.
func Put(dir, name string, text []byte) error { return history.WriteFile(dir, name, text) }
