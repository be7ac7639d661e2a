package supply

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxSelectedKinds bounds the kinds that are tried for a selector whose field does not name one.
const maxSelectedKinds = 3

// schedulingFields hold selectors that the scheduler evaluates, and that need no match.
var schedulingFields = []string{"podAffinity", "podAntiAffinity", "topologySpreadConstraints", "preferredDuringSchedulingIgnoredDuringExecution"}

// Prerequisites returns the needs of a run that creates a sample, for preparation. The most certain come first: the objects
// that the sample refers to or selects, those that an error reports as not found, and those that the operator has looked for.
func Prerequisites(o *discover.Operator, sample *discover.Sample, run *run.Result) []Need {
	c := creationOf(&Vicinity{Catalogue: &Catalogue{Operator: o}, sample: sample}, run)
	c.addStated("", sample.RepositoryObject.Object["spec"])
	stated := len(c.needs)
	c.add(c.reported()...)
	c.add(c.sought()...)
	all := c.needs[:stated:stated]
	for _, need := range c.needs[stated:] {
		if need.Kind.Kind != sample.GetKind() { // the operator would rather have the sample under that name
			need.IsOptional = c.writesOthers
			all = append(all, need)
		}
	}
	return all
}

// A creation collects the needs of a run that creates a sample.
type creation struct {
	reading *reading
	needs   []Need
	// cached are the reads from the operator's cache. They are sorted, so the timing of reconciles cannot change a guess.
	cached []diagnose.Read
	// childKinds holds the kinds of which the operator or the cluster has created an object after the sample.
	childKinds map[string]bool
	// writesOthers reports that the operator has then written an object other than the sample.
	writesOthers bool
}

func creationOf(s *Vicinity, run *run.Result) *creation {
	c := &creation{reading: s.readingSince(0, run), childKinds: map[string]bool{}}
	c.cached = slices.DeleteFunc(slices.Clone(c.reading.reads), func(read diagnose.Read) bool { return !read.IsCached })
	slices.SortStableFunc(c.cached, func(a, b diagnose.Read) int {
		return slices.Compare([]string{a.Kind, a.Group, a.Namespace, a.Name, a.Selector}, []string{b.Kind, b.Group, b.Namespace, b.Name, b.Selector})
	})
	sampleExists := false
	for i := range run.Trace.Steps {
		by := c.reading.ledger.ActorOf(run.Trace.Steps[i].Point.Process)
		for _, change := range run.Trace.Steps[i].Changes {
			kind := schema.ParseGroupKind(change.Ref.Kind).Kind
			if isSample := kind == s.sample.GetKind() && change.Ref.Name == s.sample.GetName(); isSample || !sampleExists {
				sampleExists = sampleExists || isSample
				continue
			}
			c.childKinds[kind] = c.childKinds[kind] || change.Before == nil && by != state.ByUser
			c.writesOthers = c.writesOthers || by == state.ByOperator && (change.After == nil || !state.IsHeartbeat(change.Ref, change.After.Content()))
		}
	}
	return c
}

// add adds the needs of some reads, except those that an object could not help.
func (c *creation) add(asked ...diagnose.Read) {
	for _, need := range c.reading.needsOf(asked) {
		if !slices.ContainsFunc(c.needs, func(known Need) bool { return known.Want == need.Want }) && c.couldHelp(need.Want) {
			c.needs = append(c.needs, need)
		}
	}
}

// couldHelp reports whether the operator would notice a wanted object, and has not tried to create the object itself.
func (c *creation) couldHelp(want discover.Want) bool {
	ref, kind := engine.Ref{Kind: want.Kind.Kind, Namespace: want.Namespace, Name: want.Name}, want.Kind.Kind
	isRequested := c.requests(kind, 0, func(engine.Point) bool { return true })
	if want.Name == "" {
		return isRequested || kind == "Node" // pods need a node that matches even if the operator never reads nodes
	}
	isSample := kind == c.reading.sample.GetKind() && want.Name == c.reading.sample.GetName()
	return isRequested && !isSample && !diagnose.Exists(c.reading.ledger.Trace)(ref) &&
		!c.requests(kind, 0, func(p engine.Point) bool { return p.Verb == "create" && p.Object == ref.Key() })
}

// requests reports whether the operator has sent a matching request for a kind, from a step on.
func (c *creation) requests(kind string, from int, matches func(engine.Point) bool) bool {
	return slices.ContainsFunc(c.reading.ledger.Trace.Steps[from:], func(step engine.Step) bool {
		p := step.Point
		return schema.ParseGroupKind(p.Kind).Kind == kind && p.Verb != engine.VerbCall && c.reading.ledger.ActorOf(p.Process) == state.ByOperator && matches(p)
	})
}

// reported returns a read for each object that the operator, or a rejection of the user's request, reports as not found.
// Such an error is the only sign of a miss in a client-go lister.
func (c *creation) reported() (all []diagnose.Read) {
	var answers []string
	for i := range c.reading.ledger.Trace.Steps {
		if step := &c.reading.ledger.Trace.Steps[i]; step.Point.Process == engine.User {
			answers = append(answers, step.Outcome)
		}
	}
	for _, ref := range diagnose.ReportedMissing(c.reading.sample.Process(), c.reading.ledger.Trace, answers...) {
		all = append(all, c.readBehind(ref))
	}
	return all
}

// readBehind returns the read of an object that an error reports as not found. The error has no namespace, so a read from
// the cache or a request for the same name supplies one. That request may also be a write, such as a patch.
func (c *creation) readBehind(reported engine.Ref) diagnose.Read {
	kind, _ := c.reading.Operator.KindCalled(reported.Kind)
	if i := slices.IndexFunc(c.cached, func(read diagnose.Read) bool { return read.Kind == kind.Kind && read.Name == reported.Name }); i >= 0 {
		return c.cached[i]
	}
	for i := range c.reading.ledger.Trace.Steps {
		p := &c.reading.ledger.Trace.Steps[i].Point
		requested, ref := schema.ParseGroupKind(p.Kind), engine.ParseKey(p.Kind, p.Object)
		if requested.Kind == kind.Kind && ref.Name == reported.Name {
			return diagnose.Read{Kind: requested.Kind, Group: requested.Group, Namespace: ref.Namespace, Name: ref.Name, Missing: true}
		}
	}
	return diagnose.Read{Kind: reported.Kind, Name: reported.Name, Missing: true}
}

// sought returns the gets of the operator, and those of its lists that may be for an object of someone else.
func (c *creation) sought() (all []diagnose.Read) {
	hasVerb := func(verb string) func(engine.Point) bool { return func(p engine.Point) bool { return p.Verb == verb } }
	// An operator that lists workloads and creates none acts on other people's applications.
	isApplication := func(kind string) bool { return (kind == "Deployment" || kind == "StatefulSet") && !c.childKinds[kind] }
	for _, read := range c.reading.reads {
		if !read.IsCached && (read.Name != "" ||
			isApplication(read.Kind) && c.requests(read.Kind, c.reading.ledger.FirstUser, hasVerb("list")) && !c.requests(read.Kind, 0, hasVerb("watch"))) {
			all = append(all, read)
		}
	}
	// A sample for which the operator does nothing probably configures another custom object, as a route does a gateway.
	isIdle := !c.writesOthers && !diagnose.Works(c.reading.sample, c.reading.ledger.Trace)
	for _, read := range c.cached {
		kind, _ := c.reading.Operator.KindCalled(read.Kind + "." + read.Group)
		isSelection := read.Selector != "" && !c.childKinds[read.Kind]
		if !read.IsHit && (read.Name != "" || isApplication(read.Kind) || read.Fields == "" && (isSelection || isIdle && kind.Custom)) {
			all = append(all, read)
		}
	}
	return all
}

// addStated adds the objects that a part of the sample refers to by kind and name, or selects. field is the name of the
// field that holds value.
func (c *creation) addStated(field string, value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			c.addStated(field, item)
		}
	case map[string]any:
		if kind, name := jsonobj.String(v, "kind"), jsonobj.String(v, "name"); kind != "" && name != "" {
			group := cmp.Or(jsonobj.String(v, "apiGroup"), jsonobj.String(v, "group"), schema.FromAPIVersionAndKind(jsonobj.String(v, "apiVersion"), kind).Group)
			c.add(diagnose.Read{Kind: kind, Group: group, Namespace: jsonobj.String(v, "namespace"), Name: name, Missing: true})
			return
		}
		if prefix, _, isSelector := strings.Cut(strings.ToLower(field), "selector"); isSelector {
			if selector := selectorOf(v, true); selector != "" {
				c.addSelected(prefix, selector)
				return
			}
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if !slices.Contains(schedulingFields, key) {
				c.addStated(key, v[key])
			}
		}
	}
}

// addSelected adds an object that matches a selector of the sample. prefix is the start of the selector's field name, in
// lower case: "targetnode" for targetNodeSelector. If the prefix names no kind, a list with the selector's labels shows the
// kind. Otherwise the selector may be for any kind that the operator lists and does not create.
func (c *creation) addSelected(prefix, selector string) {
	for start := range len(prefix) {
		if kind, served := c.reading.Operator.KindCalled(prefix[start:]); served {
			c.add(diagnose.Read{Kind: kind.Kind, Group: kind.Group, Selector: selector})
			return
		}
	}
	if slices.ContainsFunc(c.reading.ledger.Objects, func(o *state.Object) bool {
		return covers(&diagnose.Read{Kind: jsonobj.KindOf(o.Content()), Selector: selector}, o)
	}) {
		return
	}
	if i := slices.IndexFunc(c.cached, func(read diagnose.Read) bool { return narrows(read.Selector, selector) }); i >= 0 {
		c.add(c.cached[i])
		return
	}
	limit := len(c.needs) + maxSelectedKinds
	for _, read := range c.cached {
		isOthers := !c.childKinds[read.Kind] && read.Kind != c.reading.sample.GetKind()
		if read.Name == "" && read.Fields == "" && (read.Selector == "" || !read.IsHit) && isOthers && len(c.needs) < limit {
			read.Selector = selector
			c.add(read)
		}
	}
}

// narrows reports whether a label selector has all requirements of another.
func narrows(selector, other string) bool {
	has, _ := labels.ParseToRequirements(selector) // an invalid selector has none
	needed, err := labels.ParseToRequirements(other)
	return err == nil && !slices.ContainsFunc(needed, func(r labels.Requirement) bool { return !slices.ContainsFunc(has, r.Equal) })
}
