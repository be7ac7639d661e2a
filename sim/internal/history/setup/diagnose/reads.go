package diagnose

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A ReadType says what was read.
type ReadType string

// The types of reads. Variable, File and Program are also values of protocol.Read.Source.
const (
	Argument ReadType = "argument"
	Variable ReadType = "variable"
	File     ReadType = "file"
	Program  ReadType = "program"
	Call     ReadType = "call"
	Object   ReadType = "object" // a get or a list, from the API server or from a cache
)

// A Read is one thing that the operator asked for.
type Read struct {
	Type ReadType
	// Name is the flag, variable, path, program or host. For an Object, it is the name, or "" for a list.
	Name string
	// Kind, Namespace and Selector describe an Object. Group is "" unless the run tells it, and Fields is the selector
	// of a list by fields or by an index.
	Kind, Group, Namespace, Selector, Fields string
	// FillsCache reports that an informer has made the list. The operator's code may never look at its objects.
	FillsCache bool
	// IsCached reports that controller-runtime's cache has served the Object, so the trace has no request for it.
	// IsHit reports that the cache has returned an object, which the trace may lack, as it lacks the Namespace default.
	IsCached, IsHit bool
	// Stub describes a Call that a stub could answer.
	Stub run.Advice
	// Missing reports that the read got nothing. An object that exists at any time of the run is not missing, because an
	// operator usually looks for a child before it creates that child.
	Missing bool
	// Direct reports that the operator's own code read the Variable or File, and not a library.
	Direct bool
	// Callers is the call stack in the operator's own code, innermost first. A request has one only if the run recorded it.
	Callers []callstack.Frame
}

// String names what was read, as a noun phrase.
func (r *Read) String() string {
	switch {
	case r.Type == Call:
		return "an answer from " + r.Name
	case r.Type != Object:
		return "the " + string(r.Type) + " " + r.Name
	case r.Name == "":
		return strings.TrimSuffix("a "+r.Kind+" with "+r.Selector, " with ")
	}
	return "the " + r.Ref().String()
}

// Ref identifies an Object.
func (r *Read) Ref() engine.Ref {
	return engine.Ref{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
}

// ReadsOf returns the distinct reads of the operator and its companions in a run that has a trace.
func ReadsOf(o *discover.Operator, r *run.Result) []Read {
	existed := existedIn(r.Trace)
	return slices.Concat(arguments(o), declaredVariables(o, r), requests(Processes(o), r, existed, 0), lookups(r, existed))
}

// ObjectsRead returns the distinct gets and lists of a run that has a trace. It leaves out the requests before a time, except
// those that fill a cache.
func ObjectsRead(o *discover.Operator, r *run.Result, since time.Duration) []Read {
	existed := existedIn(r.Trace)
	all := slices.Concat(requests(Processes(o), r, existed, since), lookups(r, existed))
	return slices.DeleteFunc(all, func(r Read) bool { return r.Type != Object })
}

// MissingReads returns those of the reads that got nothing.
func MissingReads(all []Read) []Read {
	return slices.DeleteFunc(slices.Clone(all), func(r Read) bool { return !r.Missing })
}

// existedIn returns the objects that existed in a run, and their kinds as references without a name.
func existedIn(run *engine.Trace) map[engine.Ref]bool {
	existed := map[engine.Ref]bool{}
	note := func(changes []engine.Change) {
		for _, c := range changes {
			c.Ref.Kind = state.BareKind(c.Ref.Kind)
			existed[c.Ref], existed[engine.Ref{Kind: c.Ref.Kind}] = true, true
		}
	}
	note(run.Given)
	for i := range run.Steps {
		note(run.Steps[i].Changes)
	}
	return existed
}

func arguments(o *discover.Operator) (all []Read) {
	for _, f := range discover.DeclaredFlags(o) {
		file, line := discover.FlagDeclaration(o, f)
		all = append(all, Read{Type: Argument, Name: "--" + f.Name, Missing: discover.LacksFlag(o, f), Callers: []callstack.Frame{{File: file, Line: line}}})
	}
	return all
}

// declaredVariables returns the variables that the source declares, but that the processes have not reported.
func declaredVariables(o *discover.Operator, r *run.Result) (all []Read) {
	for _, name := range discover.DeclaredVariables(o) {
		if !slices.ContainsFunc(r.Reads, func(l protocol.Read) bool { return ReadType(l.Source) == Variable && l.Name == name }) {
			all = append(all, Read{Type: Variable, Name: name, Missing: o.Pod.Env[name] == ""})
		}
	}
	return all
}

// requests returns the calls, gets and lists of some processes from a time on, and all lists that fill a cache.
func requests(processes []string, r *run.Result, existed map[engine.Ref]bool, since time.Duration) (all []Read) {
	seen := map[string]bool{}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		p := step.Point
		if !slices.Contains(processes, p.Process) {
			continue
		}
		var read Read
		kind, group, _ := strings.Cut(p.Kind, ".")
		switch at := slices.IndexFunc(r.Advice, func(a run.Advice) bool { return Asks(p, a) }); {
		case at >= 0 && step.Class() != engine.ClassOK:
			read = Read{Type: Call, Name: r.Advice[at].Subject, Stub: r.Advice[at], Missing: true}
		case p.Verb == engine.VerbCall:
			read = Read{Type: Call, Name: p.Kind, Missing: step.Class() == engine.ClassRefused}
		case p.Verb == "get" && kind != "":
			ref := engine.ParseKey(kind, p.Object)
			read = Read{Type: Object, Kind: kind, Group: group, Namespace: ref.Namespace, Name: ref.Name, Missing: step.Status() == http.StatusNotFound && !existed[ref]}
		case p.Verb == "list" && kind != "":
			query, _ := url.ParseQuery(step.Query) // the API server has parsed it too
			read = Read{
				Type: Object, Kind: kind, Group: group, Namespace: p.Object,
				Selector: query.Get("labelSelector"), Fields: query.Get("fieldSelector"), FillsCache: query.Has("resourceVersion"),
			}
		case p.Verb == "watch" && kind != "": // an informer that streams its list makes no other request
			read = Read{Type: Object, Kind: kind, Group: group, Namespace: p.Object, FillsCache: true}
		default:
			continue
		}
		if step.At < since && !read.FillsCache {
			continue
		}
		callers := cmp.Or(step.Exchange, &engine.Exchange{}).Callers
		if key := fmt.Sprint(read.String(), read.Namespace, read.Fields, read.FillsCache, read.Missing, callers); !seen[key] {
			seen[key], read.Callers = true, callstack.ParseAll(callers)
			all = append(all, read)
		}
	}
	return all
}

// lookups returns the reads that the processes have reported.
func lookups(r *run.Result, existed map[engine.Ref]bool) (all []Read) {
	for _, l := range r.Reads {
		read := Read{Type: ReadType(l.Source), Name: l.Name, Missing: !l.Found, Direct: l.Direct, Callers: callstack.ParseAll(l.Callers)}
		if c := l.Cache; c != (protocol.CacheRead{}) {
			read.Type, read.Kind, read.Namespace, read.Name, read.Selector = Object, c.Kind, c.Namespace, c.Name, c.Labels
			read.Group, read.Fields = schema.FromAPIVersionAndKind(c.APIVersion, c.Kind).Group, c.Fields
			ref := read.Ref()
			if c.Name == "" {
				ref.Namespace = ""
			}
			read.Missing, read.Direct = read.Missing && !existed[ref], false
			read.IsCached, read.IsHit = true, l.Found
		}
		all = append(all, read)
	}
	return all
}

// Need returns what code that depends on a missing read needs. ok is false for a read that package coverage finds in the
// source by itself, and for a file that a library only tried.
func (r *Read) Need() (_ coverage.Prerequisite, ok bool) {
	switch r.Type {
	case Call:
		return coverage.Prerequisite{Type: coverage.NeedsAnswer, Name: r.Name}, true
	case Object:
		return coverage.Prerequisite{Type: coverage.NeedsObject, Name: r.String()}, true
	case File, Program:
		return coverage.Prerequisite{Type: coverage.NeedsFile, Name: r.String()}, r.Direct
	case Variable:
		return coverage.Prerequisite{Type: coverage.NeedsVariable, Name: r.Name}, false
	default:
		return coverage.Prerequisite{Type: coverage.NeedsFlag, Name: r.Name}, false
	}
}

// Misses returns the missing reads in the form in which package coverage relates them to blockers.
func Misses(all []Read) (misses []coverage.Miss) {
	for _, r := range all {
		if need, ok := r.Need(); ok && r.Missing {
			misses = append(misses, coverage.Miss{Need: need, Callers: r.Callers, Kind: r.Kind})
		}
	}
	return misses
}

// IsNamedIn reports whether a text names what was read. words are the diagnose.Words of the text. The last element of
// a path counts only for the operator's own reads, because libraries try many files with names such as "config".
func (r *Read) IsNamedIn(words map[string]bool) bool {
	switch r.Type {
	case File:
		return words[r.Name] || words[r.Name[1:]] && strings.ContainsAny(r.Name[1:], "/.") || r.Direct && words[path.Base(r.Name)]
	case Call:
		host, _, _ := strings.Cut(r.Name, ":")
		return words[host]
	case Object:
		kind := strings.ToLower(r.Kind)
		namesKind := false
		for word := range words {
			word, _, _ = strings.Cut(strings.ToLower(word), ".")
			namesKind = namesKind || word == kind || word == gocode.Plural(r.Kind)
		}
		return namesKind && (r.Name == "" || words[r.Name])
	default:
		return words[r.Name]
	}
}
