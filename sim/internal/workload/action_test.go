package workload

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

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// shopSubject returns a subject to which every action applies, except the deletion of its namespace.
func shopSubject(t *testing.T) (*Variations, *history.Subject) {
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
func nameOfAction(action history.Action) string {
	name := strings.TrimPrefix(fmt.Sprintf("%T", action), "history.")
	deletion, _ := action.(history.DeleteInput)
	change, _ := action.(history.ChangeInput)
	if deletion.Input.IsChild || change.Input.IsChild {
		return name + ofChild
	}
	return name
}

func TestEveryActionHappens(t *testing.T) {
	v, s := shopSubject(t)
	var histories []history.History
	types := map[string]bool{}
	edit := history.Proposal{History: history.Sequence(editOf(setSpec("motto", "new"))), Racy: true}
	for _, p := range slices.Concat(s.Proposals(), oracle.Proposals(s), []history.Proposal{edit}) {
		histories = append(histories, p.History)
		action := p.Steps[len(p.Steps)-1].Action
		name := nameOfAction(action)
		if _, isRestart := action.(history.Restart); !types[name] && !isRestart {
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
		case history.EvictPod, history.FailPod, history.LosePods, history.EditUnready:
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
			if _, waits := last.Action.(history.Wait); waits {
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
func proposedJoin(t *testing.T, s *history.Subject) history.JoinNode {
	t.Helper()
	for _, p := range s.Proposals() {
		if join, is := p.Steps[0].Action.(history.JoinNode); is {
			return join
		}
	}
	t.Fatal("no history lets a node join")
	return history.JoinNode{}
}

func TestActionsChangeTheirObjects(t *testing.T) {
	v, s := shopSubject(t)
	pool, motto := map[string]string{"pool": "web"}, editOf(setSpec("motto", "new"))
	for _, c := range []struct {
		history         history.History
		kind, key, path string
		want            any
	}{
		{history.Sequence(motto), "Shop", "default/shop", "spec.motto", "new"},
		{history.Sequence(motto, history.Revert{}), "Shop", "default/shop", "spec.motto", nil},
		{history.Sequence().From(motto.Changes...), "Shop", "default/shop", "spec.motto", "new"},
		{history.Sequence(motto, history.Recreate{}), "Shop", "default/shop", "spec.motto", "new"},
		{history.Sequence(history.Delete{}), "ConfigMap", "default/shop", "data.a", nil},
		{history.Sequence(history.Delete{Propagation: "Orphan"}), "ConfigMap", "default/shop", "data.a", "b"},
		{history.Sequence(history.Second{}, history.Delete{}), "Shop", "default/shop-2", "spec.image", "shop:1"},
		{history.Sequence(history.CreatePeer{}, history.EditPeer(motto)), "Shop", "default/shop-2", "spec.motto", "new"},
		{history.Sequence(history.CreatePeer{Namesake: true, Changes: motto.Changes}), "Shop", "elsewhere/shop", "spec.motto", "new"},
		{history.Sequence(history.ChangeReference{}), "Secret", "default/token", "data.token", "Y2hhbmdlZA=="},
		{history.Sequence(history.DeleteInput{Input: history.Input{Manifest: s.References[0]}, Restored: true}), "Secret", "default/token", "data.token", "YQ=="},
		{history.Sequence(proposedJoin(t, s)), "Node", "node-new", "metadata.labels.pool", "web"},
		{history.Sequence(history.RelabelNode{Node: "node-a", Labels: pool, Remove: false}), "Node", "node-a", "metadata.labels.pool", "web"},
		{history.Sequence(history.RelabelNode{Node: "node-a", Labels: pool, Remove: false}, history.RelabelNode{Node: "node-a", Labels: pool, Remove: true}), "Node", "node-a", "metadata.labels.pool", nil},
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
	if !slices.ContainsFunc(plain.Subject(nil).Proposals(), func(p history.Proposal) bool { _, is := p.Steps[0].Action.(history.DeleteNamespace); return is }) {
		t.Error("no history deletes the namespace")
	}
	text, err := plain.With(history.Sequence(history.DeleteNamespace{})).YAML()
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
	for name, h := range map[string]history.History{
		"an edit after the deletion":   history.Sequence(history.Delete{}, motto),
		"two deletions":                history.Sequence(history.Delete{}, history.Delete{}),
		"an edit that changes nothing": history.Sequence(motto, motto),
		"nothing to revert":            history.Sequence(history.Revert{}),
		"an invalid edit":              history.Sequence(editOf(setSpec("replicas", int64(10)))),
		"an invalid creation":          history.Sequence().From(setSpec("replicas", int64(10))),
		"two second objects":           history.Sequence(history.Second{}, history.Second{}),
		"an edit without a peer":       history.Sequence(history.EditPeer(motto)),
		"two deletions of the peer":    history.Sequence(history.CreatePeer{}, history.DeletePeer{}, history.DeletePeer{}),
		"an unknown reference":         history.Sequence(history.ChangeReference{Index: 1}),
		"a namespace after an edit":    history.Sequence(motto, history.DeleteNamespace{}),
	} {
		if script := h.Script(&s.Target); !script.Unusable {
			t.Errorf("%s: got the usable script %q", name, script.Sentences)
		}
	}
}

func TestChains(t *testing.T) {
	_, s := shopSubject(t)
	actions := []history.Action{editOf(setSpec("motto", "new")), history.Revert{}, history.Delete{}, history.Recreate{}, history.Restart{}, history.DeleteNamespace{}}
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
	if h := s.Chain(rand.New(rand.NewPCG(1, 0)), []history.Action{history.Delete{}}); len(h.Steps) > 0 {
		t.Errorf("got a chain of %d deletions, want none", len(h.Steps))
	}
}
