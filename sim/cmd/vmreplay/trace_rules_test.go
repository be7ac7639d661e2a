package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
)

// A traceEvent is an event of the Chrome trace format, which Perfetto reads.
type traceEvent struct {
	Phase    string   `json:"ph"`
	Name     string   `json:"name"`
	Category string   `json:"cat"`
	Process  *int     `json:"pid"`
	Thread   *int     `json:"tid"`
	At       *float64 `json:"ts"`
	Length   *float64 `json:"dur"`
	ID       *int     `json:"id"`
	Bind     string   `json:"bp"`
	Scope    string   `json:"s"`
}

type traceThread struct{ process, thread int }

// wrongTrace lists a trace's violations of the format: each phase has its required fields, the
// slices of a thread are nested or disjoint, asynchronous events begin and end, and both ends of a
// flow lie in a slice.
func wrongTrace(trace []byte) []string {
	var document struct {
		Unit   string        `json:"displayTimeUnit"`
		Events *[]traceEvent `json:"traceEvents"`
	}
	if err := json.Unmarshal(trace, &document); err != nil {
		return []string{"no JSON: " + err.Error()}
	}
	if document.Events == nil || document.Unit != "ms" && document.Unit != "ns" {
		return []string{"expected traceEvents, and ms or ns as displayTimeUnit"}
	}
	return wrongIn(*document.Events)
}

func wrongIn(events []traceEvent) (wrong []string) {
	complain := func(e traceEvent, format string, args ...any) {
		wrong = append(wrong, fmt.Sprintf("%s %q: ", e.Phase, e.Name)+fmt.Sprintf(format, args...))
	}
	slicesOf := map[traceThread][]traceEvent{}
	open := map[string]int{}
	flows := map[int]traceEvent{}
	named := map[traceThread]bool{}
	var ends []traceEvent
	for _, e := range events {
		if e.Name == "" || e.Process == nil || e.Thread == nil || e.At == nil || *e.At < 0 {
			complain(e, "expected a name, a process, a thread and a time")
			continue
		}
		if e.ID == nil && slices.Contains([]string{"b", "e", "s", "f"}, e.Phase) {
			complain(e, "expected an id")
			continue
		}
		at := traceThread{*e.Process, *e.Thread}
		switch e.Phase {
		case "M":
			named[at] = named[at] || e.Name == "thread_name"
		case "X":
			if e.Length == nil || *e.Length < 0 {
				complain(e, "expected a length")
				continue
			}
			slicesOf[at] = append(slicesOf[at], e)
		case "i":
			if !slices.Contains([]string{"t", "p", "g"}, e.Scope) {
				complain(e, "scope %q", e.Scope)
			}
		case "b", "e":
			id := fmt.Sprint(e.Category, *e.ID, e.Name)
			if open[id] += map[string]int{"b": 1, "e": -1}[e.Phase]; open[id] < 0 {
				complain(e, "ends before it begins")
			}
		case "s":
			flows[*e.ID] = e
			ends = append(ends, e)
		case "f":
			if s, ok := flows[*e.ID]; !ok || *s.At > *e.At || e.Bind != "e" {
				complain(e, "expected a flow that began before")
			}
			ends = append(ends, e)
		default:
			complain(e, "unknown phase")
		}
	}
	for id, n := range open {
		if n != 0 {
			wrong = append(wrong, id+" does not end")
		}
	}
	return append(wrong, together(slicesOf, named, ends)...)
}

// together checks the rules that involve several events.
func together(slicesOf map[traceThread][]traceEvent, named map[traceThread]bool, ends []traceEvent) (wrong []string) {
	for at, list := range slicesOf {
		if !named[at] {
			wrong = append(wrong, fmt.Sprintf("%q: its thread has no name", list[0].Name))
		}
		wrong = append(wrong, nested(list)...)
	}
	for _, e := range ends {
		inside := func(s traceEvent) bool { return *s.At <= *e.At && *e.At <= *s.At+*s.Length }
		if !slices.ContainsFunc(slicesOf[traceThread{*e.Process, *e.Thread}], inside) {
			wrong = append(wrong, fmt.Sprintf("%q: an end of a flow is in no slice", e.Name))
		}
	}
	return wrong
}

func nested(list []traceEvent) (wrong []string) {
	for i, a := range list {
		for _, b := range list[i+1:] {
			if *b.At < *a.At {
				a, b = b, a
			}
			if *b.At < *a.At+*a.Length && *b.At+*b.Length > *a.At+*a.Length {
				wrong = append(wrong, fmt.Sprintf("%q at %v and %q at %v overlap", a.Name, *a.At, b.Name, *b.At))
			}
		}
	}
	return wrong
}

// wrongTrace detects traces that break the rules.
func TestTheRulesAreChecked(t *testing.T) {
	p, a, l := 1, 10.0, 5.0
	later := 12.0
	tests := []struct {
		name   string
		events []traceEvent
	}{
		{"overlap", []traceEvent{{Phase: "M", Name: "thread_name", Process: &p, Thread: &p, At: &a}, {Phase: "X", Name: "a", Process: &p, Thread: &p, At: &a, Length: &l}, {Phase: "X", Name: "b", Process: &p, Thread: &p, At: &later, Length: &l}}},
		{"a flow without a slice", []traceEvent{{Phase: "s", Name: "a", Process: &p, Thread: &p, At: &a, ID: &p}}},
		{"no end", []traceEvent{{Phase: "b", Name: "a", Process: &p, Thread: &p, At: &a, ID: &p}}},
		{"a flow without an id", []traceEvent{{Phase: "s", Name: "a", Process: &p, Thread: &p, At: &a}}},
		{"a thread without a name", []traceEvent{{Phase: "X", Name: "a", Process: &p, Thread: &p, At: &a, Length: &l}}},
		{"a phase that does not exist", []traceEvent{{Phase: "?", Name: "a", Process: &p, Thread: &p, At: &a}}},
		{"no time", []traceEvent{{Phase: "i", Name: "a", Process: &p, Thread: &p, Scope: "t"}}},
		{"no length", []traceEvent{{Phase: "X", Name: "a", Process: &p, Thread: &p, At: &a}}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if wrongIn(test.events) == nil {
				t.Error("nothing was found")
			}
		})
	}
}

func TestADocumentIsExpected(t *testing.T) {
	for _, text := range []string{"", "[]", `{"traceEvents":[]}`, `{"displayTimeUnit":"ms"}`} {
		if wrongTrace([]byte(text)) == nil {
			t.Errorf("nothing was found in %q", text)
		}
	}
}
