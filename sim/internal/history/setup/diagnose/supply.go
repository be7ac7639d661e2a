package diagnose

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// A Motive says why Supply made an Addition.
type Motive int

// The motives for an Addition.
const (
	// WatchedNamespace means that the sample was moved to a namespace that the operator watches.
	WatchedNamespace Motive = iota + 1
	// OwnObject means that the operator looked for its own Pod or Deployment.
	OwnObject
	// Setting means that the operator requested a configuration object, such as a ConfigMap, that
	// is in the repository but not in the chosen installation.
	Setting
	// Reference means that the sample refers to a Secret or ConfigMap that nothing creates.
	Reference
)

// An Addition is one change that Supply made.
type Addition struct {
	Reason Motive
	// Object is the object that was added or moved. Reason and Object identify an addition.
	Object engine.Ref
	// SampleKind is the kind of the sample that refers to Object. It is set if Reason is Reference.
	SampleKind string
	// Folder is the folder that was installed and Count the number of its objects. They are set if
	// Reason is Setting.
	Folder string
	Count  int
}

// String describes the addition as a noun phrase that completes "added ...".
func (a Addition) String() string {
	object := a.Object.Kind + " " + a.Object.Key()
	switch a.Reason {
	case WatchedNamespace:
		return fmt.Sprintf("the %s in namespace %s, because the operator does not watch the sample's own namespace", a.Object.Kind, a.Object.Namespace)
	case OwnObject:
		return "the operator's own " + object
	case Setting:
		return fmt.Sprintf("%s and the other settings in %s (%d in total)", object, a.Folder, a.Count)
	}
	return fmt.Sprintf("%s, which the %s refers to", object, a.SampleKind)
}

// Supply changes the operator and the sample so that the next run has what this run lacked, and returns
// the changes; see Motive. previous is the older spec that the run started with, or nil.
func Supply(o *discover.Operator, s *discover.Sample, previous *discover.PreviousSpec, run *engine.Trace) (added []Addition) {
	if run == nil {
		return nil
	}
	// Some operators watch only one namespace, often their own.
	watched := watchedNamespaces(s, s.Process(), run)
	if !s.Cluster && len(watched) > 0 && !slices.Contains(watched, "") && !slices.Contains(watched, s.NamespaceOrDefault()) {
		s.MoveTo(watched[0])
		return []Addition{{Reason: WatchedNamespace, Object: s.Ref()}} // add nothing else: the next run shows what the new namespace lacks
	}
	added = append(supplyOwnObjects(o, run), supplySettings(o, run)...)
	if !FindHandler(o, s, run) {
		return added
	}
	specs := []any{s.RepositoryObject.Object["spec"]}
	if previous != nil {
		specs = append(specs, previous.Spec)
	}
	for _, object := range s.AddMissingReferences(specs, existed(run), notFound(s.Process(), run)) {
		added = append(added, Addition{Reason: Reference, Object: object.Ref(), SampleKind: s.GetKind()})
	}
	return added
}

func supplyOwnObjects(o *discover.Operator, run *engine.Trace) (added []Addition) {
	missed := notFound(discover.ProgramName, run)
	for _, own := range o.InstallOwnObjects(func(ref engine.Ref) bool { return missed(ref) || searchesFor(ref, run) }) {
		added = append(added, Addition{Reason: OwnObject, Object: own.Ref()})
	}
	return added
}

// searchesFor reports whether the operator listed the kind of an object in its namespace without
// watching it. Such a list is a search for an object that should exist.
func searchesFor(ref engine.Ref, run *engine.Trace) bool {
	sent := func(verb string) bool {
		return slices.ContainsFunc(run.Steps, func(s engine.Step) bool {
			p := s.Point
			return p.Process == discover.ProgramName && p.Verb == verb && p.Kind == ref.Kind && p.Object == ref.Namespace
		})
	}
	return sent("list") && !sent("watch")
}

func supplySettings(o *discover.Operator, run *engine.Trace) (added []Addition) {
	for _, step := range run.Steps {
		p := step.Point
		ours := p.Process == discover.ProgramName || slices.ContainsFunc(o.Companions, func(c discover.Companion) bool { return c.Name == p.Process })
		if !ours || p.Verb != "get" || step.Status() != http.StatusNotFound {
			continue
		}
		wanted := engine.ParseKey(p.Kind, p.Object)
		if folder, count := o.InstallSettings(wanted); folder != "" {
			added = append(added, Addition{Reason: Setting, Object: wanted, Folder: folder, Count: count})
		}
	}
	return added
}

// existed returns a function that reports whether an object existed at any time in a run.
func existed(run *engine.Trace) func(engine.Ref) bool {
	all := map[engine.Ref]bool{}
	for _, c := range run.Given {
		all[c.Ref] = true
	}
	for _, step := range run.Steps {
		for _, c := range step.Changes {
			all[c.Ref] = all[c.Ref] || c.After != nil
		}
	}
	return func(ref engine.Ref) bool { return all[ref] }
}

// notFound returns a function that reports whether a process failed to find an object. The evidence is
// a 404 response, a log line, or a status that the process wrote; a read from a cache sends no request.
func notFound(process string, run *engine.Trace) func(engine.Ref) bool {
	// An error names either the kind or the resource, with or without the group.
	key := func(kind, name string) [2]string {
		kind, _, _ = strings.Cut(kind, ".")
		return [2]string{strings.TrimRight(strings.ToLower(kind), "s"), name}
	}
	all := map[[2]string]bool{}
	for _, ref := range ReportedMissing(process, run) {
		all[key(ref.Kind, ref.Name)] = true
	}
	for _, step := range run.Steps {
		if p := step.Point; p.Process == process && step.Status() == http.StatusNotFound {
			all[key(p.Kind, engine.ParseKey(p.Kind, p.Object).Name)] = true
		}
	}
	return func(ref engine.Ref) bool { return all[key(ref.Kind, ref.Name)] }
}
