package bubble

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"
)

type namedPod struct{ name string }

func (p *namedPod) GetNamespace() string { return "default" }

func (p *namedPod) GetName() string { return p.name }

func TestCallsAreNamedAndDescribed(t *testing.T) {
	type replica struct {
		Shard, Index int
		secret       string
	}
	for _, test := range []struct {
		args          []any
		subject, text string
	}{
		{nil, "", "()"},
		{[]any{"GET", &namedPod{"db-0"}, true}, "default/db-0", `("GET", default/db-0, true)`},
		{[]any{(*namedPod)(nil), nil, "a b?#1", "later"}, "a_b__1", `(nil, nil, "a b?#1", "later")`},
		{[]any{replica{1, 2, "x"}, []uint{7}, map[string]int{"a": 1}, errors.New("full")}, "", `({Shard: 1, Index: 2}, [7], map[string]int, "full")`},
	} {
		if subject, text := subjectOf(test.args), string(describeAll(test.args)); subject != test.subject || text != test.text {
			t.Errorf("want %q and %s, got %q and %s", test.subject, test.text, subject, text)
		}
	}
}

func TestStateThatJSONWouldLoseIsRejected(t *testing.T) {
	type member struct {
		Since   time.Time
		Peers   []*member
		learner bool
	}
	t.Cleanup(func() { stateVariables = nil })
	for want, pointer := range map[string]any{
		"f.go:3: expected exported fields in the state v, found learner": &map[string]member{"a": {learner: true}},
		"f.go:3: expected state that can be kept as JSON in v":           new(chan int),
	} {
		stateVariables = nil
		AddFakeVariable("v", "f.go:3", pointer, false)
		if err := loadVariables(nil); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestEveryRunBeginsWithTheInitialState(t *testing.T) {
	t.Cleanup(func() { stateVariables = nil })
	members := map[string]int{"a": 1}
	AddFakeVariable("members", "f.go:3", &members, false)
	CallFake("db.Add", "f.go:5", nil, nil, func() { members["b"] = 2 }) // outside a run, the fake runs at once
	saved, err := saveVariables(map[string]string{"of another program": "1"})
	if want := map[string]string{"members": `{"a":1,"b":2}`, "of another program": "1"}; err != nil || !reflect.DeepEqual(saved, want) {
		t.Errorf("want %v, got %v, %v", want, saved, err)
	}
	if err := loadVariables(nil); err != nil || len(members) != 1 {
		t.Errorf("want the initial member, got %v, %v", members, err)
	}
}
