package implemented

import "slices"

// A SupportStatement says what one component of the simulation implements.
type SupportStatement struct {
	// Component names the component in messages: "the fake kubelet".
	Component string
	Subtrees  []Subtree
	// Group is the API group of a database's rows. A kind of that group without a Subtree is not implemented.
	Group string
	// ReadsOnce is set for a database that takes over the initial objects, and sees no later event of the scenario.
	ReadsOnce bool
	// IfCalled restricts the statement to the runs in which a controller calls the database.
	IfCalled bool
	// AllRows is set for a database that takes every kind and field of its Group, and so needs no Subtree.
	AllRows bool
	// CheckRows returns why the database cannot start with some of a scenario's initial objects. It gets the CRDs and the
	// objects of the Group. It may be nil.
	CheckRows func(crds, objects []map[string]any) []RowProblem
}

// A RowProblem is a mistake in one of the objects that CheckRows has got.
type RowProblem struct {
	Object         int // the index of the object
	Field, Message string
}

// A Subtree is a mapping in the objects of one kind on which a component acts. Whatever lies outside of all subtrees, such as a
// label, is no concern of the component.
type Subtree struct {
	// Kind is the name of the kind in traces.
	Kind string
	// At is the path of the mapping, such as "spec.template.spec". A list on the way stands for each of its items.
	// The empty path is the whole object, apart from apiVersion, kind and metadata.
	At     string
	Fields FieldSet
	// AtCreation lists fields of the mapping that the component implements, but not a later change of their value.
	AtCreation []string
	// GapsOfChange returns what else the component does not implement of a change. It gets the whole object, and may be nil.
	GapsOfChange func(before, after map[string]any) []FieldGap
}

// A FieldSet names what a component implements of a mapping, or of each item of a list. Honoured and Data include everything below a field.
type FieldSet struct {
	// Honoured fields have the effect that they have on the real component.
	Honoured []string
	// Data fields cause nothing that this component would show in the API: they concern only the inside of a container,
	// for example, or another component.
	Data []string
	// DataUnless holds the fields that are data in most runs. Each has a CEL expression that is true if the field matters.
	DataUnless map[string]string
	// Values holds the fields of which only some values are implemented.
	Values map[string][]string
	// Nested holds the fields that are implemented in part.
	Nested map[string]FieldSet
}

// The statements, by the name of their component. Only the initializers of packages write to the maps.
var fakes, systems = map[string]*SupportStatement{}, map[string]*SupportStatement{}

// ByFake declares what the fake of a name implements. A fake that acts only on metadata and status has no subtrees.
// Call ByFake in the initializer of a variable, next to the fake's definition.
func ByFake(name string, subtrees ...Subtree) *SupportStatement {
	fakes[name] = &SupportStatement{Component: "the fake " + name, Subtrees: subtrees}
	return fakes[name]
}

// BySystem is like ByFake, for a database or another external system of a pack.
func BySystem(name string, s SupportStatement) *SupportStatement {
	systems[name] = &s
	return &s
}

// OfFake returns the statement of a fake. It returns nil for a real program, and for a fake in a user's own pack.
func OfFake(name string) *SupportStatement { return fakes[name] }

// OfSystem returns the statement of an external system, or nil.
func OfSystem(name string) *SupportStatement { return systems[name] }

// podSpecs lists where the built-in kinds hold the spec of a pod.
var podSpecs = []Subtree{
	{Kind: "Pod", At: "spec"},
	{Kind: "CronJob", At: "spec.jobTemplate.spec.template.spec"},
	{Kind: "DaemonSet", At: "spec.template.spec"},
	{Kind: "Deployment", At: "spec.template.spec"},
	{Kind: "Job", At: "spec.template.spec"},
	{Kind: "ReplicaSet", At: "spec.template.spec"},
	{Kind: "ReplicationController", At: "spec.template.spec"},
	{Kind: "StatefulSet", At: "spec.template.spec"},
}

// InPodSpecs returns a subtree for pods, and one for the pod template of each workload. The author of a scenario writes the
// template, although the component sees only the pods. below is a path within a pod's spec, or "".
func InPodSpecs(below string, f FieldSet) []Subtree {
	subtrees := slices.Clone(podSpecs)
	for i := range subtrees {
		subtrees[i].At, subtrees[i].Fields = join(subtrees[i].At, below), f
	}
	return subtrees
}

func join(path, field string) string {
	if path == "" || field == "" {
		return path + field
	}
	return path + "." + field
}
