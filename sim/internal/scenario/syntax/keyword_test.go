package syntax

import (
	"fmt"
	"strings"
	"testing"
)

type (
	onePart   struct{ Part }
	otherPart struct{ Part }
)

func TestWrongWords(t *testing.T) {
	for want, add := range map[string]func(*Table){
		"named a, *syntax.onePart and *syntax.otherPart": func(to *Table) { Add[otherPart](to, Word{Name: "a"}) },
		"the check b has no schema":                      func(to *Table) { to.Add(Word{Name: "b"}) },
		"the check c has no schema":                      func(to *Table) { Add[int](to, Word{Name: "c"}) },
	} {
		t.Run(want, func(t *testing.T) {
			table := &Table{Family: "check", In: "expect"}
			Add[onePart](table, Word{Name: "a"})
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("want %q, got %s", want, got)
				}
			}()
			add(table)
		})
	}
}
