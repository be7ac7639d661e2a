package supply

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// A reading relates the gets and lists of one run to the objects of that run.
type reading struct {
	*Vicinity
	ledger *state.Ledger
	reads  []diagnose.Read
}

// readingOf reads a run from the creation of the sample on. A supply is created too late for an earlier request.
func (s *Vicinity) readingOf(r *run.Result) *reading {
	return s.readingSince(s.target.Created, r)
}

func (s *Vicinity) readingSince(since time.Duration, r *run.Result) *reading {
	all := diagnose.ObjectsRead(s.Operator, r, since)
	// client-go's listers report no reads. An operator that uses them is taken to read all that its informers hold.
	if len(r.CacheReads) > 0 {
		all = slices.DeleteFunc(all, func(read diagnose.Read) bool { return read.FillsCache })
	}
	return &reading{Vicinity: s, ledger: state.NewLedger(r.Trace, diagnose.Processes(s.Operator)), reads: all}
}

// Names returns the texts by which the operator has asked for objects in a run: their names, and the values in selectors.
func (s *Vicinity) Names(r *run.Result) map[string]bool {
	names := map[string]bool{}
	for _, read := range diagnose.ObjectsRead(s.Operator, r, s.target.Created) {
		for _, text := range textsOf(&read) {
			names[text] = true
		}
	}
	return names
}

// textsOf returns the name of a get, or the values in the label selector of a list.
func textsOf(read *diagnose.Read) (all []string) {
	if read.Name != "" {
		return []string{read.Name}
	}
	requirements, _ := labels.ParseToRequirements(read.Selector) // an invalid selector has none
	for _, r := range requirements {
		all = append(all, r.ValuesUnsorted()...)
	}
	return all
}

// covers reports whether a read asks for an object. It disregards a selector by fields, because only the operator knows
// what an index holds.
func covers(read *diagnose.Read, o *state.Object) bool {
	selector, err := labels.Parse(read.Selector)
	return err == nil && jsonobj.KindOf(o.Content()) == read.Kind && (read.Name == "" || read.Name == o.Ref.Name) &&
		(read.Namespace == "" || o.Ref.Namespace == "" || read.Namespace == o.Ref.Namespace) &&
		slices.ContainsFunc(o.Revisions, func(r *state.ObjectVersion) bool { return selector.Matches(jsonobj.LabelsOf(r.Content)) })
}

func (r *reading) isRead(o *state.Object) bool {
	return slices.ContainsFunc(r.reads, func(read diagnose.Read) bool { return covers(&read, o) })
}

// maxInputsPerKind is how many objects of one kind are inputs. The operator mostly treats the others in the same way.
const maxInputsPerKind = 2

// Inputs returns the objects that exist at the end of a script's run and that the operator reads: first those of others,
// and then its children. The objects of the installation are no inputs.
func (s *Vicinity) Inputs(script *action.Script, run *run.Result) []action.Input {
	return s.readingOf(run).inputs(script, run)
}

func (r *reading) inputs(script *action.Script, run *run.Result) (all []action.Input) {
	end, count := r.ledger.End(), map[string]int{}
	add := func(in action.Input) {
		if count[in.Kind()]++; count[in.Kind()] <= maxInputsPerKind {
			all = append(all, in)
		}
	}
	for _, manifest := range script.Accompanying() {
		if o := end.Holding(manifest); o != nil && o.Ref.Kind != "Node" && (r.isRead(o) || o.IsWrittenByOperator()) {
			add(r.inputOf(manifest, o, run))
		}
	}
	if node := r.node(end); node != nil {
		add(action.Input{Manifest: node.Content(), Borrowed: node.IsWrittenByOperator()})
	}
	clear(count)
	for _, o := range r.ledger.Objects {
		if o.Creator() == state.ByOperator && !o.Startup && o.Deleted == state.Never && !o.Terminating() && state.RoleOf(o) == o.Ref {
			add(action.Input{Manifest: o.Content(), IsChild: true})
		}
	}
	return all
}

// inputOf describes an object of someone else.
func (r *reading) inputOf(manifest map[string]any, o *state.Object, run *run.Result) action.Input {
	in := action.Input{Manifest: manifest, Borrowed: o.IsWrittenByOperator() && !o.Custom}
	// An informer's list counts only if nothing shows that the operator asks for the object by its name.
	isNamed := r.textsOfSpecs()[o.Ref.Name] || slices.ContainsFunc(r.reads, func(read diagnose.Read) bool { return read.Name != "" && covers(&read, o) })
	in.Listed = slices.ContainsFunc(r.reads, func(read diagnose.Read) bool {
		return read.Name == "" && (!read.FillsCache || !isNamed) && covers(&read, o)
	})
	if namer := r.namer(o.Ref.Name); namer != nil {
		in.NamedBy = jsonobj.KindOf(namer.Content())
	}
	if object := objectOf(manifest); object.HoldsData() {
		in.Keys = DataKeys(r.Code, run)
	}
	return in
}

// node returns the Node that matters most to the operator, or nil if the operator reads none. That is a Node which the
// operator writes, or else one that a child names.
func (r *reading) node(end state.Snapshot) *state.Object {
	nodes := slices.DeleteFunc(end.Sorted(), func(o *state.Object) bool { return o.Ref.Kind != "Node" || !r.isRead(o) })
	isNamed := func(node *state.Object) bool {
		return slices.ContainsFunc(end.Children(), func(o *state.Object) bool { return o.Last().Fields().Mentions(node.Ref.Name, nil) })
	}
	for _, matters := range []func(*state.Object) bool{(*state.Object).IsWrittenByOperator, isNamed, r.isRead} {
		if i := slices.IndexFunc(nodes, matters); i >= 0 {
			return nodes[i]
		}
	}
	return nil
}
