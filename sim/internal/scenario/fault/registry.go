// Package fault implements the faults that can be injected at a decision point. Each has one file, which defines its fields
// in a schedule, its effect, its description, and how a search tries and shrinks it.
//
// To add a fault, write such a file (lost.go is a short example) and a test. Scenarios, searches,
// reports and `vmreplay explain` all find it through Words.
package fault

import (
	"encoding/gob"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Effect is a fault other than a delay. It is a comparable value, and a pointer to it implements
// syntax.Part.
type Effect interface {
	engine.Effect
	// Text returns a phrase that follows the name of the decision point: "is executed, but its
	// reply is lost".
	Text() string
}

// Words is the table of fault keywords.
var Words = &syntax.Table{Family: "fault", In: "schedule"}

// A Search describes how a search uses one type of fault.
type Search struct {
	// Order ranks the type from common to rare. A search tries types in this order, and shrinking
	// prefers earlier ones.
	Order int
	// Try returns the effects to try at a decision point. If it is nil, searches do not use the
	// fault.
	Try func(Moment) []engine.Effect
	// Means describes what the fault corresponds to in a real cluster.
	Means string
	// Instead, if set, is the effect that shrinking tries in place of rarer faults.
	Instead engine.Effect

	// round returns the Trial.Turn of effect i of Try. If it is nil, that is i + Order/4.
	round func(m Moment, i int) int
	of    reflect.Type // the Go type of the effects
}

var faultTypes []Search // sorted by Order

// register adds a type of fault during package initialization.
func register[T Effect](w syntax.Word, s Search) syntax.Word {
	gob.RegisterName("fault."+w.Name, *new(T)) // schedules are sent to worker processes
	at, taken := slices.BinarySearchFunc(faultTypes, s.Order, func(s Search, order int) int { return s.Order - order })
	if taken {
		panic("the fault " + w.Name + " has the same search order as another fault")
	}
	s.of = reflect.TypeFor[T]()
	faultTypes = slices.Insert(faultTypes, at, s)
	return syntax.Add[T](Words, w)
}

// partOf returns a pointer to a copy of the effect, for access to its fields.
func partOf(e engine.Effect) syntax.Part {
	p := reflect.New(reflect.TypeOf(e))
	p.Elem().Set(reflect.ValueOf(e))
	return p.Interface().(syntax.Part)
}

// effectOf returns the effect that the pointer p refers to. It is the inverse of partOf.
func effectOf(p syntax.Part) engine.Effect {
	return reflect.ValueOf(p).Elem().Interface().(engine.Effect)
}
