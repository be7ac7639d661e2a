package reach

import (
	"maps"
	"math"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// objects proposes to supply, remove and vary the objects that the operator reads, its children included.
func (p *proposer) objects(sc *scene) {
	p.supplies(sc.needs)
	for _, d := range sc.relabellings {
		p.addPlan(4+pointsForSubject*p.ofKind(d.Input.Kind()), "relabel "+d.Input.Kind(), p.from.then(d))
	}
	for _, in := range sc.inputs {
		p.input(in)
		p.statuses(in)
	}
	var deletions, marks []action.Action
	for _, child := range sc.Children {
		in := action.Input{Manifest: child, IsChild: true}
		deletions = append(deletions, action.DeleteInput{Input: in})
		marks = append(marks, action.ChangeInput{Input: in, Changes: []delta.FieldChange{
			{Path: delta.PathOf("metadata", "labels", foreignKey), Value: "red"}, {Path: delta.PathOf("metadata", "annotations", foreignKey), Value: "red"},
		}})
	}
	if len(sc.Children) > 0 {
		// One deletion at a time, because the reconcile for a watched child would also restore an unwatched one.
		p.addPlan(8+pointsForSubject*p.Names.Containing("owns", "watches", "reference"), "delete children", p.from.then(deletions...))
		p.addPlan(7+pointsForSubject*p.Names.Containing("labels", "annotations"), "mark children", p.from.then(marks...).then(action.Restart{}))
	}
}

// supplies proposes objects for the reads that have found nothing: each alone, twice, late, and all together.
func (p *proposer) supplies(needs []action.Offer) {
	var together []action.SuppliedObject
	for _, need := range needs {
		for i, supply := range need.Candidates() {
			kind := jsonobj.KindOf(supply.Manifest)
			points, name := 8+pointsForSubject*p.ofKind(kind), "supply "+kind
			if p.addPlan(points, name, p.from.supplied(supply)); i > 0 {
				continue
			}
			p.addPlan(points-2, name, p.from.then(action.Arrive{Supply: supply}))
			if need.IsList && kind != "Node" { // a copy of a Node would have the same address
				p.addPlan(points-1, name, p.from.supplied(supply, supply.Second()))
			}
			if !need.MayBeOwn && len(together) < packSize {
				together = append(together, supply)
			}
		}
	}
	if len(together) > 1 {
		p.addPlan(11, "supply", p.from.supplied(together...))
	}
}

// maxInputFields is how many fields of another object get moves.
const maxInputFields = 4

// input proposes the deletion of an object, and edits of it.
func (p *proposer) input(in action.Input) {
	kind, weight := in.Kind(), p.ofKind(in.Kind())
	points := 5 + pointsForSubject*weight
	p.addPlan(points, "delete "+kind, p.from.then(action.DeleteInput{Input: in}))
	if jsonobj.Field(in.Manifest, "metadata", "finalizers") == nil {
		p.addPlan(points-5+7*p.Names.Containing("deletion"), "hold "+kind, p.from.then(action.HoldInput{Input: in}))
	}
	if in.IsChild {
		p.addPlan(points-5+7*p.Names.Containing("owne", "controlledby", "alreadyexists"), "occupy "+kind, p.from.supplied(action.Occupy(in.Manifest)))
	} else {
		p.addPlan(points-2, "delete "+kind, p.from.then(action.DeleteInput{Input: in}, action.Restart{}, action.Delete{}))
		for _, d := range p.subject.around.Departures(in) {
			p.addPlan(points-2, "change "+kind, p.from.then(d))
		}
	}
	if change, hasData := action.Rotation(in.Manifest); hasData {
		p.changeInput(in, points, change)
	}
	if weight == 0 {
		return
	}
	if in.IsChild { // the operator mostly writes these fields, and reads them only to compare
		weight *= 0.6 + 0.4*p.ofUpdates()
	}
	for _, f := range relevant(p.rated(slices.Concat(p.metadataFields(), p.subject.fieldsOf(bare(in.Manifest)))), maxInputFields) {
		points, change := (pointsForClue-1)*f.relevance*math.Sqrt(weight), p.valuesOf(f)[0]
		if !f.Immutable {
			p.changeInput(in, points, change)
			p.changeInput(in, points-1, delta.FieldChange{Path: f.Path, Remove: true})
		}
		if !in.IsChild && kind != "Node" {
			p.addPlan(points, "supply "+kind, p.from.supplied(action.SuppliedObject{Manifest: in.Manifest, Changes: []delta.FieldChange{change}}))
		}
	}
}

// changeInput proposes an edit of an object. A restart follows, so that the code sees the edit even without a watch.
func (p *proposer) changeInput(in action.Input, points float64, c delta.FieldChange) {
	p.addPlan(points, "change "+in.Kind(), p.from.then(action.ChangeInput{Input: in, Changes: []delta.FieldChange{c}}, action.Restart{}))
}

// bare returns an object without its status, and with only its name in the metadata.
func bare(object map[string]any) map[string]any {
	metadata := maps.Clone(jsonobj.Map(object, "metadata"))
	maps.DeleteFunc(metadata, func(key string, _ any) bool { return key != "name" && key != "namespace" })
	object = jsonobj.WithKey(object, "metadata", metadata)
	delete(object, "status")
	return object
}

// statuses proposes what the controller of an object may report.
func (p *proposer) statuses(in action.Input) {
	points := 7 + pointsForSubject*(2*p.ofKind(in.Kind())+p.Fields["status"])/3
	if in.IsChild && in.Kind() == "Job" {
		next := p.from
		next.Steps = slices.Concat([]action.Step{{Action: action.FailJob{Key: jsonobj.KeyOf(in.Manifest)}}}, next.Steps)
		p.addPlan(points, "fail job", next)
	}
	if !state.IsCustom(in.Manifest) {
		return
	}
	all := p.subject.around.Statuses(in)
	if results := p.subject.around.Results(in); results.Ready.Fields != nil {
		all = slices.Concat([]action.InputStatus{results.Ready}, all, results.Later)
	}
	for _, status := range all {
		p.addPlan(points+2*p.Names.Containing(status.Name), "status "+in.Kind(), p.from.then(action.SetStatus{Input: in, Status: status}))
	}
}
