package probes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxObjects leaves out the stops of a huge world, where every enqueue takes long.
const maxObjects = 300

// A walk follows the operations of one test, and collects the probes at its stops.
type walk struct {
	// base holds what all probes of the test have in common.
	base    Planned
	objects *world.Inventory
	// uses holds the lines at which reconciles have used each object since the last stop. The key of a list has no name.
	// earlierUses holds those of earlier stops, which count for an object that no line has used since.
	uses, earlierUses map[engine.Ref]map[use]bool
	// lastWrite is the test's latest write, and hasRead reports that the test has read anything since.
	lastWrite *suite.Operation
	hasRead   bool
	// written holds the verbs of the test's writes to each object since the last stop.
	written map[engine.Ref]string
	survey  map[string]bool
	found   []Planned
}

// A use is a line that reads or writes an object, for some key.
type use struct{ line, worker string }

func candidatesOf(test *suite.TestRun, earlier []*suite.TestRun) []Planned {
	w := &walk{objects: world.New(), uses: map[engine.Ref]map[use]bool{}, written: map[engine.Ref]string{}, survey: map[string]bool{}}
	w.earlierUses = map[engine.Ref]map[use]bool{}
	w.base.Test = test.Name
	for _, t := range append(earlier, test) {
		w.base.Tests = append(w.base.Tests, t.Name)
		w.base.Operations += len(t.Operations)
	}
	for _, t := range earlier {
		for _, o := range t.Operations {
			if o.At <= test.Start {
				w.observe(o)
			}
		}
	}
	for _, o := range test.Operations {
		w.follow(o)
	}
	if w.lastWrite == nil || !isDeletion(w.lastWrite) { // otherwise the test has cleaned up
		w.stop()
	}
	if len(w.survey) > 0 {
		w.add(wire.PlannedProbe{Action: wire.ProbeSurvey}, "every key", slices.Sorted(maps.Keys(w.survey)))
	}
	slices.Reverse(w.found) // of two equal probes, the later one has the richer world
	return w.found
}

func isDeletion(o *suite.Operation) bool { return strings.HasPrefix(o.Point.Verb, "delete") }

// follow takes an operation of the test. The test stops before a write if it has waited for something, or begins to delete.
func (w *walk) follow(o *suite.Operation) {
	isOwn := o.ByTest() && !o.IsEvent()
	if isOwn && !o.IsWrite() {
		w.hasRead = true
	}
	if isOwn && o.IsWrite() {
		continuesDeleting := w.lastWrite != nil && isDeletion(w.lastWrite) && isDeletion(o)
		if w.lastWrite != nil && !continuesDeleting && (w.hasRead || isDeletion(o)) {
			w.stop()
		}
		w.lastWrite = o
		w.hasRead = false
		for _, c := range o.Changes {
			w.written[c.Ref] = o.Point.Verb + " " + o.Point.Detail
		}
	}
	w.observe(o)
}

func (w *walk) observe(o *suite.Operation) {
	if world.IsIncidental(o.Object.Kind) || o.Point.Object == naming.Leftover {
		return
	}
	for _, c := range o.Changes {
		w.objects.Apply(suite.RecordedWrite{Change: c, At: o.At, Actor: o.Actor, Worker: o.Worker, Stack: o.Stack})
	}
	if o.Worker == "" || o.ByTest() || o.IsEvent() || len(o.Stack) == 0 {
		return
	}
	ref := o.Object
	if len(o.Changes) > 0 { // the request of a create may lack the name
		ref = o.Changes[0].Ref
	} else if ref.Name == "" && !isRead(o) {
		return
	}
	if w.uses[ref] == nil {
		w.uses[ref] = map[use]bool{}
	}
	w.uses[ref][use{fmt.Sprint(suite.LineAndCaller(o.Stack)), o.Worker}] = true
}

// stop adds the probes that follow the test's last write.
func (w *walk) stop() {
	if len(w.objects.All()) <= maxObjects {
		w.addSurveyFeatures()
		w.addDeletions()
	}
	clear(w.written)
	maps.Copy(w.earlierUses, w.uses)
	clear(w.uses)
}

// featuresOf returns a text for each line that has used an object lately. A key from another namespace is a feature of its
// own, because the handler of a watch often assumes that the two namespaces are equal.
func (w *walk) featuresOf(o *world.TrackedObject, prefix string) (features []string) {
	for _, ref := range []engine.Ref{o.Ref, {Kind: o.Kind, Namespace: o.Namespace}, {Kind: o.Kind}} {
		uses := w.uses[ref]
		if uses == nil {
			uses = w.earlierUses[ref]
		}
		for u := range uses {
			features = append(features, fmt.Sprint(prefix, u.line, strings.Contains(u.worker, o.Namespace)))
		}
	}
	slices.Sort(features)
	return slices.Compact(features)
}

// roleOf returns the same text for the objects that one line of a controller creates, and for all of one kind that tests create.
func (w *walk) roleOf(o *world.TrackedObject) string {
	kind := o.Kind
	if w.objects.IsDefinedByTest(kind) {
		kind = "a kind of the test"
	}
	if o.IsChild() {
		return fmt.Sprint(kind, suite.LineAndCaller(o.Creation.Stack))
	}
	return kind
}

func (w *walk) addSurveyFeatures() {
	for ref, verb := range w.written {
		if o := w.objects.Newest(ref); o != nil {
			for _, f := range w.featuresOf(o, verb+w.roleOf(o)) {
				w.survey[f] = true
			}
		}
	}
}

// addDeletions adds the probes of the newest object of each role, and of an older one if other lines or keys use it.
func (w *walk) addDeletions() {
	probe := wire.PlannedProbe{}
	if w.lastWrite != nil {
		probe.After = w.lastWrite.Point.String()
	}
	isAdded := map[string]bool{}
	for _, o := range slices.Backward(w.objects.Where((*world.TrackedObject).MayBeDeleted)) {
		role := w.roleOf(o)
		features := w.featuresOf(o, role)
		if len(features) == 0 || isAdded[fmt.Sprint(features)] {
			continue
		}
		isAdded[fmt.Sprint(features)] = true
		probe.Target = wire.ProbeTarget{Kind: o.Kind, Number: o.Number}
		probe.Action = wire.ProbeDelete
		w.add(probe, role, features)
		if o.IsOfTest() {
			probe.Action = wire.ProbeRecreate
			w.add(probe, "another "+role, w.featuresOfNamesake(o, "another "+role))
		}
	}
}

// featuresOfNamesake adds the lines that use an object's children, because a namesake meets those children.
func (w *walk) featuresOfNamesake(o *world.TrackedObject, prefix string) []string {
	features := w.featuresOf(o, prefix)
	for _, child := range w.objects.Where((*world.TrackedObject).MayBeDeleted) {
		if slices.Contains(w.objects.Owners(child), o) {
			features = append(features, w.featuresOf(child, prefix)...)
		}
	}
	slices.Sort(features)
	return slices.Compact(features)
}

func (w *walk) add(probe wire.PlannedProbe, role string, features []string) {
	p := w.base
	probe.Test = p.Test
	p.PlannedProbe = probe
	p.role = role
	p.features = features
	w.found = append(w.found, p)
}
