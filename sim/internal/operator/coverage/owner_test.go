package coverage

import (
	"slices"
	"testing"
)

const twoControllers = `package op

type Gears struct{}
type Axles struct{}

func (r *Gears) Setup(b Builder) { b.For(&v1.Gear{}).Owns(&v1.Axle{}) }

func (r *Gears) Reconcile(req Request) (Result, error) {
	if req.Spec.Oiled {
		oil()
	}
	return shared()
}

func (r *Axles) Reconcile(req Request) (Result, error) { return shared() }

func shared() (Result, error) { return Result{}, nil }

func oil() { check() }

func validate() { check() }

func check() { println("invalid") }

func (r *Axles) Setup(b Builder) { b.For(&v1.Axle{}); b.For(&v1.Wheel{}) }
`

func TestOwners(t *testing.T) {
	p, _ := load(map[string]string{"a.go": twoControllers})
	at := func(line int) *TargetLine { return p.Target(Position{File: "a.go", Line: line}) }
	for line, want := range map[int][]string{17: {"Axles ", "Gears Gear"}, 19: {"Gears Gear"}, 21: nil, 23: nil} {
		var got []string
		for _, o := range at(line).Owners() {
			got = append(got, o.Name+" "+o.Kind)
		}
		if !slices.Equal(got, want) {
			t.Errorf("line %d: want %q, found %q", line, want, got)
		}
	}
	gears := at(19).Owners()[0]
	if gears.Ran([]uint64{at(15).block.id, at(17).block.id}) || !gears.Ran([]uint64{at(9).block.id}) {
		t.Error("want a controller to have run only if its Reconcile has")
	}
}

func TestBlockingFields(t *testing.T) {
	p, _ := load(map[string]string{"a.go": twoControllers})
	target := p.Target(Position{File: "a.go", Line: 19})
	entry := []uint64{p.Target(Position{File: "a.go", Line: 9}).block.id}
	if slices.Contains(entry, target.block.id) || !slices.Equal(BlockingFields(target.Blocker(entry)), []string{"spec.oiled"}) {
		t.Errorf("want a target behind spec.oiled, found %+v", target)
	}
}
