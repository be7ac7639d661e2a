package history

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// shopSubject returns a subject to which every action applies, except the deletion of its namespace.
func shopSubject(t *testing.T) (*Variations, *action.Subject) {
	t.Helper()
	v, subjects := vary(t, shopScenario, nil)
	for _, o := range v.Scenario.Given.Objects {
		if jsonobj.KindOf(o.Content) == "Secret" {
			subjects[0].References = append(subjects[0].References, o.Content)
		}
	}
	return v, subjects[0]
}

// userTimes returns the times of the user's steps from the given time on.
func userTimes(run *engine.Trace, from time.Duration) (all []time.Duration) {
	for i := range run.Steps {
		if step := &run.Steps[i]; step.Point.Process == engine.User && step.At >= from {
			all = append(all, step.At)
		}
	}
	return all
}

// ofChild marks the names of the actions whose input is a child.
const ofChild = "(child)"

// nameOfAction returns the type of an action, followed by ofChild if its input is a child.
func nameOfAction(act action.Action) string {
	name := strings.TrimPrefix(fmt.Sprintf("%T", act), "action.")
	deletion, _ := act.(action.DeleteInput)
	change, _ := act.(action.ChangeInput)
	if deletion.Input.IsChild || change.Input.IsChild {
		return name + ofChild
	}
	return name
}

func TestEveryActionHappens(t *testing.T) {
	v, s := shopSubject(t)
	var histories []action.History
	types := map[string]bool{}
	edit := action.Proposal{History: action.Sequence(editOf(setSpec("motto", "new"))), Racy: true}
	for _, p := range slices.Concat(s.Proposals(), oracle.Proposals(s), []action.Proposal{edit}) {
		histories = append(histories, p.History)
		act := p.Steps[len(p.Steps)-1].Action
		name := nameOfAction(act)
		if _, isRestart := act.(action.Restart); !types[name] && !isRestart {
			histories = append(histories, s.OtherTimings(p.History)...)
		}
		types[name] = true
	}
	want := strings.Fields("ChangeInput(child) ChangeReference CreatePeer Delete DeleteInput DeleteInput(child) DeletePeer DrainNode Edit EvictPod FailPod JoinNode LoseNode LosePods Recreate RelabelNode Restart Revert Second Wait")
	for _, name := range want {
		if !types[name] {
			t.Errorf("no history ends with %s, only with %v", name, slices.Sorted(maps.Keys(types)))
		}
	}
	for _, h := range histories {
		script, last := h.Script(&s.Target), h.Steps[len(h.Steps)-1]
		disturbs := strings.HasSuffix(nameOfAction(last.Action), ofChild)
		switch last.Action.(type) {
		case action.EvictPod, action.FailPod, action.LosePods, action.EditUnready:
			disturbs = true
		}
		if disturbs && last.After != 0 { // what it disturbs may not exist yet
			continue
		}
		t.Run(script.Name, func(t *testing.T) {
			if script.Unusable || len(script.Sentences) < len(h.Steps) {
				t.Fatalf("got the sentences %q, unusable: %v; want a sentence for each action", script.Sentences, script.Unusable)
			}
			r := runTwice(t, derive(t, v, s, h))
			times := userTimes(r.Trace, script.Starts[0])
			if len(times) < len(script.Events) || r.Trace.End < times[len(times)-1]+time.Minute {
				t.Fatalf("got events at %s in a run of %s, want %d and time to converge", times, r.Trace.End, len(script.Events))
			}
			if _, waits := last.Action.(action.Wait); waits {
				return
			}
			for _, start := range script.Starts {
				if !slices.ContainsFunc(times, func(at time.Duration) bool { return (at - start).Abs() < 50*time.Millisecond }) {
					t.Errorf("got events at %s, want one at %s", times, start)
				}
			}
		})
	}
}

// proposedJoin returns the arrival of a node with the labels that s selects.
func proposedJoin(t *testing.T, s *action.Subject) action.JoinNode {
	t.Helper()
	for _, p := range s.Proposals() {
		if join, is := p.Steps[0].Action.(action.JoinNode); is {
			return join
		}
	}
	t.Fatal("no history lets a node join")
	return action.JoinNode{}
}

func TestActionsChangeTheirObjects(t *testing.T) {
	v, s := shopSubject(t)
	pool, motto := map[string]string{"pool": "web"}, editOf(setSpec("motto", "new"))
	for _, c := range []struct {
		history         action.History
		kind, key, path string
		want            any
	}{
		{action.Sequence(motto), "Shop", "default/shop", "spec.motto", "new"},
		{action.Sequence(motto, action.Revert{}), "Shop", "default/shop", "spec.motto", nil},
		{action.Sequence().From(motto.Changes...), "Shop", "default/shop", "spec.motto", "new"},
		{action.Sequence(motto, action.Recreate{}), "Shop", "default/shop", "spec.motto", "new"},
		{action.Sequence(action.Delete{}), "ConfigMap", "default/shop", "data.a", nil},
		{action.Sequence(action.Delete{Propagation: "Orphan"}), "ConfigMap", "default/shop", "data.a", "b"},
		{action.Sequence(action.Second{}, action.Delete{}), "Shop", "default/shop-2", "spec.image", "shop:1"},
		{action.Sequence(action.CreatePeer{}, action.EditPeer(motto)), "Shop", "default/shop-2", "spec.motto", "new"},
		{action.Sequence(action.CreatePeer{Namesake: true, Changes: motto.Changes}), "Shop", "elsewhere/shop", "spec.motto", "new"},
		{action.Sequence(action.ChangeReference{}), "Secret", "default/token", "data.token", "Y2hhbmdlZA=="},
		{action.Sequence(action.DeleteInput{Input: action.Input{Manifest: s.References[0]}, Restored: true}), "Secret", "default/token", "data.token", "YQ=="},
		{action.Sequence(proposedJoin(t, s)), "Node", "node-new", "metadata.labels.pool", "web"},
		{action.Sequence(action.RelabelNode{Node: "node-a", Labels: pool, Remove: false}), "Node", "node-a", "metadata.labels.pool", "web"},
		{action.Sequence(action.RelabelNode{Node: "node-a", Labels: pool, Remove: false}, action.RelabelNode{Node: "node-a", Labels: pool, Remove: true}), "Node", "node-a", "metadata.labels.pool", nil},
	} {
		t.Run(c.history.Script(&s.Target).Name, func(t *testing.T) {
			last := lastOf(runTwice(t, derive(t, v, s, c.history)).Trace, c.kind, c.key)
			if got, _ := delta.PathOf(strings.Split(c.path, ".")...).Get(last); got != c.want {
				t.Errorf("got %v in %s of the %s %s, want %v", got, c.path, c.kind, c.key, c.want)
			}
		})
	}
}

func TestDeleteNamespace(t *testing.T) {
	o := findWidgets(t)
	plain := Creation(o, &o.Samples[0])
	before := plain.Sample.GetNamespace()
	if !slices.ContainsFunc(plain.Subject(nil).Proposals(), func(p action.Proposal) bool { _, is := p.Steps[0].Action.(action.DeleteNamespace); return is }) {
		t.Error("no history deletes the namespace")
	}
	text, err := plain.With(action.Sequence(action.DeleteNamespace{})).YAML()
	dir := t.TempDir()
	for _, err := range []error{err, WriteCRDs(dir, o.CRDs), WriteInstallation(dir, o)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	run := runTwice(t, loadText(t, filepath.Join(dir, "scenarios"), plain.Name, []byte(strings.Replace(string(text), "type: tree", "type: idle", 1)))).Trace
	key := "doomed/" + plain.Sample.GetName()
	created := slices.ContainsFunc(run.Steps, func(step engine.Step) bool { return step.Point.Kind == "Widget" && step.Point.Object == key })
	if !created || lastOf(run, "Widget", key) != nil || lastOf(run, "Namespace", "doomed") != nil {
		t.Errorf("want the Widget %s to be created, and to go with its namespace:\n%s", key, text)
	}
	if got := plain.Sample.GetNamespace(); got != before {
		t.Errorf("the sample of other scenarios moved from %q to %q", before, got)
	}
}

func TestUnusableHistories(t *testing.T) {
	_, s := shopSubject(t)
	motto := editOf(setSpec("motto", "new"))
	for name, h := range map[string]action.History{
		"an edit after the deletion":   action.Sequence(action.Delete{}, motto),
		"two deletions":                action.Sequence(action.Delete{}, action.Delete{}),
		"an edit that changes nothing": action.Sequence(motto, motto),
		"nothing to revert":            action.Sequence(action.Revert{}),
		"an invalid edit":              action.Sequence(editOf(setSpec("replicas", int64(10)))),
		"an invalid creation":          action.Sequence().From(setSpec("replicas", int64(10))),
		"two second objects":           action.Sequence(action.Second{}, action.Second{}),
		"an edit without a peer":       action.Sequence(action.EditPeer(motto)),
		"two deletions of the peer":    action.Sequence(action.CreatePeer{}, action.DeletePeer{}, action.DeletePeer{}),
		"an unknown reference":         action.Sequence(action.ChangeReference{Index: 1}),
		"a namespace after an edit":    action.Sequence(motto, action.DeleteNamespace{}),
	} {
		if script := h.Script(&s.Target); !script.Unusable {
			t.Errorf("%s: got the usable script %q", name, script.Sentences)
		}
	}
}

func TestChains(t *testing.T) {
	_, s := shopSubject(t)
	actions := []action.Action{editOf(setSpec("motto", "new")), action.Revert{}, action.Delete{}, action.Recreate{}, action.Restart{}, action.DeleteNamespace{}}
	draw := func(seed uint64) (chains []string) {
		random := rand.New(rand.NewPCG(seed, 0))
		for range 30 {
			h := s.Chain(random, actions)
			script := h.Script(&s.Target)
			if chains = append(chains, fmt.Sprint(script.Sentences)); len(h.Steps) < 3 || len(h.Steps) > 5 || script.Unusable {
				t.Errorf("got the chain %q, unusable: %v; want three to five actions", script.Sentences, script.Unusable)
			}
		}
		return chains
	}
	first := draw(1)
	if diff := cmp.Diff(first, draw(1)); diff != "" || slices.Equal(first, draw(2)) {
		t.Errorf("want chains that depend on the seed and on nothing else:\n%s", diff)
	}
	wantAll(t, strings.Join(first, "\n"), "while the operator is down", " later, ")
	if h := s.Chain(rand.New(rand.NewPCG(1, 0)), []action.Action{action.Delete{}}); len(h.Steps) > 0 {
		t.Errorf("got a chain of %d deletions, want none", len(h.Steps))
	}
}
