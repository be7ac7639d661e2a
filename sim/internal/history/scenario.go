package history

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Scenario is a history of one sample. YAML renders it from the current state of the sample and
// the operator, so it includes whatever was added to them since it was generated.
type Scenario struct {
	Name     string
	Operator *discover.Operator
	Sample   *discover.Sample
	History  action.History
	// Generated reports that the history is not one of the named ones that ForSample returns.
	Generated bool
	// SearchFrom is the time up to which the scenario runs like another scenario. A search can skip the
	// faults before that time, because the search of the other scenario tries them.
	SearchFrom time.Duration
	// Slow makes each API request take a second, as on an overloaded server. That alone can expose
	// a bug: once a reconcile takes a second, an operator that writes the current time changes the
	// object in every reconcile, and so triggers the next.
	Slow bool
	// SampleFirst creates the sample before the objects that it refers to.
	SampleFirst bool
	// Previous is the spec that the sample starts with, if it is then upgraded.
	Previous *discover.PreviousSpec
	// Like is a scenario that must reach the same final state, or nil.
	Like *Scenario
	// Project is the name of the operator's source tree in vmreplay.yaml, if the scenario is
	// written for a project with such a file. The scenario then lists no CRDs, because
	// vmreplay.yaml does.
	Project string
	// Period is the interval of the sample's cron schedule, or 0 if it has none.
	Period time.Duration
	// Election is set if two replicas of the operator run.
	Election *Replicas
	// Checks holds the expectations that were derived from the runs without faults.
	Checks oracle.Checks

	crd  objects.RepositoryObject // the CRD of the sample's kind
	then string                   // the end of the description of a named scenario
}

// Scenarios are the scenarios of one sample, in the order in which to run them. Creation comes first,
// because that is where an operator does most of its work and has most of its bugs.
type Scenarios struct {
	// Creation has the scenarios that only create the sample: first at the normal speed, then with
	// a slow API server.
	Creation []*Scenario
	// Lifecycle has the other scenarios of the sample.
	Lifecycle []*Scenario
	// References has the scenarios that create a copy of the sample that refers to one more Secret
	// or ConfigMap.
	References []*Scenario
}

// All returns the scenarios of all samples: every Creation, then every Lifecycle, then all References.
func All(o *discover.Operator) []*Scenario {
	var creation, lifecycle, references []*Scenario
	for i := range o.Samples {
		s := ForSample(o, &o.Samples[i])
		creation = append(creation, s.Creation...)
		lifecycle = append(lifecycle, s.Lifecycle...)
		references = append(references, s.References...)
	}
	return slices.Concat(creation, lifecycle, references)
}

// Creation returns the scenario that only creates a sample. If the sample has a cron schedule, Creation changes the
// schedule to every minute, because a run lasts only minutes.
func Creation(o *discover.Operator, sample *discover.Sample) *Scenario {
	return &Scenario{
		Name: namePrefix(o, sample) + "-created", Operator: o, Sample: sample, History: action.History{Interval: action.SettleTime},
		Period: speedUpSchedule(sample), crd: o.CRDOf(sample),
	}
}

// ForSample returns the named scenarios of a sample. Each is the Creation with a history of at most one action. Their
// names must not change, because projects keep them in scenario files and baseline files.
func ForSample(o *discover.Operator, sample *discover.Sample) (all Scenarios) {
	created := Creation(o, sample)
	add := func(to *[]*Scenario, suffix, then string, actions ...action.Action) *Scenario {
		s := *created
		s.Name, s.History.Steps, s.then = created.Prefix()+"-"+suffix, action.Sequence(actions...).Steps, then
		*to = append(*to, &s)
		return &s
	}
	all.Creation = []*Scenario{created}
	add(&all.Creation, "created-slowly", "").Slow = true
	add(&all.Lifecycle, "restarted", ", then the operator restarts", action.Restart{}).Like = created
	first := add(&all.Lifecycle, "created-first", "")
	first.SampleFirst, first.Like = true, created
	// The change is timed from the creation of the sample, which a fault may delay.
	add(&all.Lifecycle, "reference-changed", ", then changes a Secret or ConfigMap that it refers to", action.ChangeReference{}).History.Interval = 0
	add(&all.Lifecycle, "deleted", ", then deletes it", action.Delete{})
	add(&all.Lifecycle, "recreated", ", deletes it, and creates it again as soon as it is gone", action.Recreate{})
	if previous := sample.Previous; previous != nil {
		then := " of release " + previous.Release + ", then applies the current sample over it"
		add(&all.Lifecycle, "upgraded", then, action.Upgrade{Patch: previous.Patch}).Previous = previous
	}
	for _, change := range created.usualEdits() {
		name, place := change.Path[len(change.Path)-1].Key, change.Path[:2].String()
		if len(change.Path) > 2 {
			place = name + " under " + place
		}
		add(&all.Lifecycle, strings.ToLower(name)+"-changed", ", then changes "+place, action.Edit{Changes: []delta.FieldChange{change}})
	}
	for _, variant := range sample.ReferenceVariants(created.crd) {
		field := strings.ToLower(variant.ReferenceField[strings.LastIndex(variant.ReferenceField, ".")+1:])
		usual, first := add(&all.References, field+"-created", ""), add(&all.References, field+"-created-first", "")
		usual.Sample = variant
		first.Sample, first.SampleFirst, first.Like = variant, true, usual
	}
	return all
}

// usualEdits returns the edits of the sample that get a named scenario. A kind without a CRD has none.
func (s *Scenario) usualEdits() []delta.FieldChange {
	kind, err := values.NewKindSchema(s.crd.Object, s.Sample.GroupVersionKind().Version)
	if err != nil {
		return nil
	}
	return kind.UsualEdits(s.Sample.Manifest())
}

// EndsWith reports whether the last action of a scenario has the type A.
func EndsWith[A action.Action](s *Scenario) (is bool) {
	if steps := s.History.Steps; len(steps) > 0 {
		_, is = steps[len(steps)-1].Action.(A)
	}
	return is
}

// namePrefix returns the sample's kind in lower case, followed by its group if another group has a
// sample of the same kind, and by the name of its mode.
func namePrefix(o *discover.Operator, s *discover.Sample) string {
	name := strings.ToLower(s.GetKind())
	if slices.ContainsFunc(o.Samples, func(other discover.Sample) bool {
		return other.GetKind() == s.GetKind() && other.GroupVersionKind().Group != s.GroupVersionKind().Group
	}) {
		name += "-" + strings.ReplaceAll(s.GroupVersionKind().Group, ".", "-")
	}
	if s.Mode != nil {
		name += "-" + s.Mode.Name
	}
	return name
}

// OnlyCreates reports whether the scenario only creates the sample, in the usual order and at normal speed.
func (s *Scenario) OnlyCreates() bool {
	return len(s.History.Steps) == 0 && !s.Generated && !s.SampleFirst && !s.Slow
}

// Redundant reports whether the scenario would do no more than create the sample, which another
// scenario does already. That is so if the sample refers to no object that could be created later
// or changed.
func (s *Scenario) Redundant() bool {
	return s.SampleFirst && !slices.ContainsFunc(s.Sample.Related, s.Sample.RefersTo) || s.Script().Unusable
}

// Description says in one sentence what happens in the scenario.
func (s *Scenario) Description() string {
	sample := "the sample " + s.Sample.GetKind()
	if s.Sample.ReferenceField != "" {
		sample += " with " + s.Sample.ReferenceField + " set"
	}
	text := "The user creates " + sample
	if s.SampleFirst {
		text += " before the objects that it refers to"
	}
	if s.Slow {
		text += " while each API request takes one second"
	}
	switch {
	case s.Generated && len(s.History.Initial)+len(s.History.Supplies) > 0:
		text = "T" + strings.Join(s.Script().Sentences, "; then ")[1:]
	case s.Generated:
		text = strings.Join(append([]string{text}, s.Script().Sentences...), "; then ")
	case s.Previous != nil:
		text = "The user has " + sample
	}
	return text + s.then + "."
}
