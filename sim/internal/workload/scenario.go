package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
)

// An Action is what happens in a scenario after the sample has been created.
type Action int

// The actions. Each has a scenario of its own, because a later event can hide that the operator missed
// an earlier one.
const (
	NoAction        Action = iota // nothing more happens
	Restart                       // the operator restarts
	ChangeReference               // the user changes a Secret or ConfigMap that the sample refers to
	Delete                        // the user deletes the sample
	Recreate                      // the user deletes the sample and creates it again
	Upgrade                       // the user applies the current sample over that of the previous release
	Edit                          // the user changes a field; the API server may reject the change
)

// A Scenario is the lifecycle of one sample. YAML renders it from the current state of the sample and
// the operator, so it includes whatever was added to them since it was generated.
type Scenario struct {
	Name     string
	Operator *discover.Operator
	Sample   *discover.Sample
	Action   Action
	// Slow makes each API request take a second, as on an overloaded server. That alone can expose
	// a bug: once a reconcile takes a second, an operator that writes the current time changes the
	// object in every reconcile, and so triggers the next.
	Slow bool
	// SampleFirst creates the sample before the objects that it refers to.
	SampleFirst bool
	// Previous is the spec that the sample starts with, if the action is Upgrade.
	Previous *discover.PreviousSpec
	// Like is a scenario that must reach the same final state, or nil.
	Like *Scenario
	// Project is the name of the operator's source tree in vmreplay.yaml, if the scenario is
	// written for a project with such a file. The scenario then lists no CRDs, because
	// vmreplay.yaml does.
	Project string
	// Period is the interval of the sample's cron schedule, or 0 if it has none.
	Period time.Duration
	// Checks holds the expectations that were derived from the runs without faults.
	Checks oracle.Checks

	crd  discover.Object // the CRD of the sample's kind
	edit edit            // the change to the spec, if the action is Edit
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
		creation, lifecycle, references = append(creation, s.Creation...), append(lifecycle, s.Lifecycle...), append(references, s.References...)
	}
	return slices.Concat(creation, lifecycle, references)
}

// ForSample returns the scenarios of a sample. If the sample has a cron schedule, ForSample changes it
// to every minute: a run lasts only minutes.
func ForSample(o *discover.Operator, sample *discover.Sample) (all Scenarios) {
	base := Scenario{Name: namePrefix(o, sample), Operator: o, Sample: sample, Period: speedUpSchedule(sample), crd: o.CRDOf(sample)}
	add := func(to *[]*Scenario, suffix string, action Action) *Scenario {
		s := base
		s.Name, s.Action = base.Name+"-"+suffix, action
		*to = append(*to, &s)
		return &s
	}
	created := add(&all.Creation, "created", NoAction)
	add(&all.Creation, "created-slowly", NoAction).Slow = true
	add(&all.Lifecycle, "restarted", Restart).Like = created
	first := add(&all.Lifecycle, "created-first", NoAction)
	first.SampleFirst, first.Like = true, created
	add(&all.Lifecycle, "reference-changed", ChangeReference)
	add(&all.Lifecycle, "deleted", Delete)
	add(&all.Lifecycle, "recreated", Recreate)
	if sample.Previous != nil {
		add(&all.Lifecycle, "upgraded", Upgrade).Previous = sample.Previous
	}
	for _, e := range edits(base.crd, sample.Object) {
		add(&all.Lifecycle, strings.ToLower(e.name)+"-changed", Edit).edit = e
	}
	for _, variant := range sample.ReferenceVariants(base.crd) {
		base.Sample = variant
		field := strings.ToLower(variant.ReferenceField[strings.LastIndex(variant.ReferenceField, ".")+1:])
		created := add(&all.References, field+"-created", NoAction)
		first := add(&all.References, field+"-created-first", NoAction)
		first.SampleFirst, first.Like = true, created
	}
	return all
}

// namePrefix returns the sample's kind in lower case, followed by its group if another group has a
// sample of the same kind.
func namePrefix(o *discover.Operator, s *discover.Sample) string {
	name := strings.ToLower(s.GetKind())
	if slices.ContainsFunc(o.Samples, func(other discover.Sample) bool {
		return other.GetKind() == s.GetKind() && other.GroupVersionKind().Group != s.GroupVersionKind().Group
	}) {
		name += "-" + strings.ReplaceAll(s.GroupVersionKind().Group, ".", "-")
	}
	return name
}

// Plain reports whether the scenario only creates the sample, in the usual order and at normal speed.
func (s *Scenario) Plain() bool { return s.Action == NoAction && !s.SampleFirst && !s.Slow }

// Redundant reports whether the scenario would do no more than create the sample, which another
// scenario does already. That is so if the sample refers to no object that could be created later
// or changed.
func (s *Scenario) Redundant() bool {
	return s.SampleFirst && !slices.ContainsFunc(s.Sample.Related, s.Sample.RefersTo) || s.Action == ChangeReference && referencedData(s.Sample) == nil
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
	switch s.Action {
	case Restart:
		text += ", then the operator restarts"
	case ChangeReference:
		text += ", then changes a Secret or ConfigMap that it refers to"
	case Delete:
		text += ", then deletes it"
	case Recreate:
		text += ", deletes it, and creates it again as soon as it is gone"
	case Upgrade:
		text = fmt.Sprintf("The user has %s of release %s, then applies the current sample over it", sample, s.Sample.Previous.Release)
	case Edit:
		text += ", then changes " + s.edit.String()
	}
	return text + "."
}
