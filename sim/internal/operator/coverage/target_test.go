package coverage

import (
	"slices"
	"testing"
)

func TestTarget(t *testing.T) {
	p, _ := load(map[string]string{"a.go": `package op

func reconcile(o Object) error {
	err := build()
	if o.Spec.Paused {
		return nil
	}
	if o.Spec.TLS {
		secure()
	}
	if o.Recent {
		return nil
	}
	return err
}

func secure() {
	if missing() {
		println("no certificate")
	}
}

func unused() { println("never") }
`})
	var blocks []uint64
	for _, n := range p.nodes {
		if len(n.Statements) > 0 && slices.Contains([]int{4, 8, 11, 12}, p.position(n.Statements[0].Pos()).Line) {
			blocks = append(blocks, n.id)
		}
	}
	for line, want := range map[int]struct {
		distance int
		leads    bool
		blocker  int
	}{4: {0, true, 0}, 9: {1, true, 8}, 19: {3, true, 8}, 23: {0, false, 0}} {
		target := p.Target(Position{File: "a.go", Line: line})
		distance, leads := target.Distance(blocks)
		blocker := 0
		if b := target.Blocker(blocks); b != nil {
			blocker = b.Line
		}
		if distance != want.distance || leads != want.leads || blocker != want.blocker {
			t.Errorf("line %d: distance %d (%v), blocked at line %d; want %+v", line, distance, leads, blocker, want)
		}
	}
	if b := p.Target(Position{File: "a.go", Line: 9}).Blocker(blocks); len(b.Needs) != 1 || b.Needs[0].Name != "spec.tls" || b.Outcome != NeverTrue {
		t.Errorf("got %+v", b)
	}
	if b := p.Target(Position{File: "a.go", Line: 8}).ReturnBlocker(blocks); b == nil || b.Line != 11 || b.Outcome != AlwaysTrue {
		t.Errorf("the return after line 8: got %+v", b)
	}
	if p.Target(Position{File: "a.go", Line: 1}) != nil || p.Target(Position{File: "b.go", Line: 4}) != nil {
		t.Error("want no target where no statement is")
	}
}
