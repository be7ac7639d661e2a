package expr

import (
	"errors"
	"maps"
	"slices"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A ProgramTracker evaluates one expression again and again while a World changes. Only one goroutine may use it.
//
// For each fold, it sorts the objects into groups by the value or the error that the fold has for each object alone. A write
// moves one object to another group. The whole expression then sees only the first objects of each group, which give the same
// result as all of them would, so CEL still decides how values and errors combine.
type ProgramTracker struct {
	program *Program
	world   trackedWorld
}

// Track returns a ProgramTracker for w. The caller must pass it each change of w that the program Reads.
func (p *Program) Track(w World) *ProgramTracker {
	t := &ProgramTracker{program: p, world: trackedWorld{World: w}}
	for _, f := range p.folds {
		t.world.folds = append(t.world.folds, &foldState{fold: f, world: w})
	}
	return t
}

// Observe takes note of changes that the World already has.
func (t *ProgramTracker) Observe(changes []engine.Change) {
	for _, f := range t.world.folds {
		for i := range changes {
			f.invalidate(changes[i].Ref)
		}
	}
}

// Eval is Program.Eval for the present state of the World.
func (t *ProgramTracker) Eval() (bool, error) { return t.program.Eval(&t.world) }

// A trackedWorld is a World with the states of an expression's folds.
type trackedWorld struct {
	World
	folds []*foldState
}

// foldOver returns the updated state of the fold whose root or list is the node with an ID. It returns nil if the node has to
// read all objects.
func foldOver(w World, node int64) *foldState {
	tracked, isTracked := w.(*trackedWorld)
	if !isTracked {
		return nil
	}
	for _, f := range tracked.folds {
		if f.list != node && f.root != node {
			continue
		}
		if f.update(); len(f.values) == w.Count(f.kind) { // otherwise the objects lack the names that tell them apart
			return f
		}
	}
	return nil
}

// A foldValue is what a fold gives for one object.
type foldValue struct {
	value ref.Val // a boolean or a size; nil after an error
	// failure is the text of the error, and failedAt the ID of its node.
	failure  string
	failedAt int64
}

// A dependency is an object that the body of a loop has read. The empty key stands for all objects of the kind.
type dependency struct{ kind, key string }

// A foldState has the value of a fold for each object.
type foldState struct {
	*fold
	world World

	values map[string]foldValue   // by key; nil until the first evaluation
	groups map[foldValue][]string // the sorted keys with each value
	stale  map[string]bool        // the keys whose values have to be computed again
	// dependents holds the keys whose values rest on another object.
	dependents map[dependency]map[string]bool
}

func (f *foldState) invalidate(changed engine.Ref) {
	if f.values == nil {
		return
	}
	if changed.Kind == f.kind {
		f.stale[changed.Key()] = true
	}
	if len(f.dependents) == 0 {
		return
	}
	for _, d := range []dependency{{changed.Kind, changed.Key()}, {changed.Kind, ""}} {
		maps.Copy(f.stale, f.dependents[d])
		delete(f.dependents, d)
	}
}

// update computes the stale values. It starts anew if objects have come or gone without a change, as those of a deleted CRD may.
func (f *foldState) update() {
	if len(f.stale) > 0 {
		for key := range f.stale {
			f.compute(key, f.world.Object(f.kind, key))
		}
		f.stale = map[string]bool{} // a cleared map would keep its size, and each iteration would cost that much
	}
	if f.values != nil && len(f.values) == f.world.Count(f.kind) {
		return
	}
	f.values = map[string]foldValue{}
	f.groups = map[foldValue][]string{}
	f.stale = map[string]bool{}
	f.dependents = map[dependency]map[string]bool{}
	for _, object := range f.world.Objects(f.kind) {
		name := engine.Ref{Namespace: jsonobj.String(object, "metadata", "namespace"), Name: jsonobj.String(object, "metadata", "name")}
		if name.Name != "" {
			f.compute(name.Key(), object)
		}
	}
}

// compute moves an object to the group of its present value. object is nil if it has been deleted.
func (f *foldState) compute(key string, object map[string]any) {
	if old, isKnown := f.values[key]; isKnown {
		at, _ := slices.BinarySearch(f.groups[old], key)
		if f.groups[old] = slices.Delete(f.groups[old], at, at+1); len(f.groups[old]) == 0 {
			delete(f.groups, old)
		}
		delete(f.values, key)
	}
	if object == nil {
		return
	}
	var v foldValue
	if value, err := f.part.eval(map[string]any{worldName: &singleWorld{f, key, object}}); err == nil {
		v.value = value
	} else {
		v.failure = err.Error()
		if failure, ok := errors.AsType[*types.Err](err); ok {
			v.failedAt = failure.NodeID()
		}
	}
	at, _ := slices.BinarySearch(f.groups[v], key)
	f.groups[v] = slices.Insert(f.groups[v], at, key)
	f.values[key] = v
}

// perGroup is how many objects stand for a group. exists_one has to tell one object from several.
const perGroup = 2

// representatives returns the first objects of each group, sorted by key.
func (f *foldState) representatives() []map[string]any {
	var keys []string
	for _, group := range f.groups {
		keys = append(keys, group[:min(len(group), perGroup)]...)
	}
	slices.Sort(keys)
	objects := make([]map[string]any, 0, len(keys))
	for _, key := range keys {
		if object := f.world.Object(f.kind, key); object != nil { // a real server may be ahead of the changes
			objects = append(objects, object)
		}
	}
	return objects
}

// size returns the value of a fold that counts. ok is false if the fold has an error for some object.
func (f *foldState) size() (sum types.Int, ok bool) {
	for v, keys := range f.groups {
		each, isSize := v.value.(types.Int)
		if !isSize {
			return 0, false
		}
		sum += each * types.Int(len(keys))
	}
	return sum, true
}

// A summed is the evaluation node of a call of size, which may be the root of a fold.
type summed struct {
	interpreter.Interpretable // the original call
}

func (s *summed) Eval(vars interpreter.Activation) ref.Val {
	world, _ := vars.ResolveName(worldName)
	if tracked := foldOver(world.(World), s.ID()); tracked != nil {
		if sum, ok := tracked.size(); ok {
			return sum
		}
	}
	return s.Interpretable.Eval(vars) // the representatives of a fold give its error
}

// A singleWorld is a World in which a fold's kind lists one object. It records what else the fold reads.
type singleWorld struct {
	of     *foldState
	key    string
	object map[string]any
}

func (w *singleWorld) dependOn(d dependency) {
	if w.of.dependents[d] == nil {
		w.of.dependents[d] = map[string]bool{}
	}
	w.of.dependents[d][w.key] = true
}

func (w *singleWorld) Object(kind, key string) map[string]any {
	w.dependOn(dependency{kind, engine.ParseKey(kind, key).Key()})
	return w.of.world.Object(kind, key)
}

func (w *singleWorld) Objects(kind string) []map[string]any {
	if kind == w.of.kind {
		return []map[string]any{w.object}
	}
	w.dependOn(dependency{kind: kind})
	return w.of.world.Objects(kind)
}

func (w *singleWorld) Count(kind string) int {
	w.dependOn(dependency{kind: kind})
	return w.of.world.Count(kind)
}
