package behaviour_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// writes returns a run in which the operator writes one object. %s in fields stands for the value of the revision.
func writes(object, fields, base, head string) func(*script) {
	return func(s *script) {
		s.operator(object, strings.NewReplacer("%s", s.either(base, head), "RANDOM", s.random()).Replace(fields))
	}
}

func TestCompare(t *testing.T) {
	for name, c := range map[string]struct {
		run func(*script)
		// want is the diff on one line, and "" for a refactoring.
		want string
	}{
		"reason":      {writes("Site a", `status: {conditions: [{type: Up, status: "True", reason: %s}]}`, "A", "B"), "Site a: - status.conditions[Up].reason: A + status.conditions[Up].reason: B"},
		"generation":  {writes("Site a", "metadata: {generation: 2}, status: {observedGeneration: %s}", "2", "1"), "Site a: - status.observedGeneration: 2 + status.observedGeneration: 1"},
		"finalizer":   {writes("Site a", "metadata: {finalizers: [%s]}", "x", ""), "Site a: - metadata.finalizers[x]: x"},
		"owner":       {writes("Pod p", "metadata: {ownerReferences: [{name: a, %s}]}", "controller: true", ""), "Pod p: - metadata.ownerReferences[a].controller: true"},
		"order":       {writes("Job p", "spec: {init: [%s]}", "{name: a}, {name: b}", "{name: b}, {name: a}"), "Job p: - spec.init: in the order a, b + spec.init: in the order b, a"},
		"part random": {writes("ConfigMap c", "data: {f: RANDOM %s}", "up", "down"), "ConfigMap c: - data.f: aeiou0a up + data.f: aeiou0e down"},
		"secret":      {writes("Secret c", "data: {f: %s}", "b2xk", "bmV3"), "Secret c: - data.f: (hidden) + data.f: (hidden)"},
		"event":       {writes("Event e", "reason: Up, type: %s, message: m, regarding: {kind: Site, name: a}", "Normal", "Warning"), "the Event Up of Site a: - Normal: m + Warning: m"},
		"only between two actions": {func(s *script) {
			s.operator("ConfigMap c", "data: {f: "+s.either("a", "b")+"}")
			s.wait(time.Minute)
			s.user("Site a", "spec: {size: 2}")
			s.operator("ConfigMap c", "")
		}, "ConfigMap c: - data.f: a + data.f: b"},
		"drawn name, deleted at once": {func(s *script) {
			s.user("Site "+s.random(), "")
			s.operator("ConfigMap "+s.random()+"-c", "data: {of: "+s.random()+", f: "+s.either("a", "b")+"}")
			s.operator("ConfigMap "+s.random()+"-c", "-")
		}, "ConfigMap aeiou0e-c: - data.f: a + data.f: b"},
		"recreated": {func(s *script) {
			s.operator("Service s", "")
			s.operator("Service s", s.either("", "-"))
			s.operator("Service s", "")
		}, "Service s: - is created once + is created twice"},
		"refused": {func(s *script) {
			s.step(engine.Point{Process: engine.User, Verb: "patch", Kind: "Site", Object: "a"}, s.either("ok", "immutable"))
			s.operator("Service "+s.either("s", "t"), "")
		}, "the user's patch Site a: - is accepted + is refused: immutable"},
		"call": {func(s *script) { s.call("/v1", s.either(`{"a":1}`, `{"a":2}`)) }, `the call POST shop /v1: - {"a":1} + {"a":2}`},
		"call not repeated": {func(s *script) {
			s.call("/reload", "")
			s.wait(time.Minute)
			if s.user("Site a", "spec: {size: 2}"); !s.isHead {
				s.call("/reload", "")
			}
		}, "the call POST shop /reload: - is sent, after the user's update Site a"},
		"delay": {func(s *script) { s.reconcile("200", "add-after "+s.either("10s", "1m")) }, "the key a: - is requeued after 10s + is requeued after 1m"},
		"error dropped": {
			func(s *script) { s.reconcile("500", s.either("add-rate-limited", "forget")) },
			"the key a, when patch Site ends with 500: - is retried with back-off + is not requeued",
		},
		"back-off lost": {
			func(s *script) { s.reconcile("500", s.either("add-rate-limited", "add-after 5s")) },
			"the key a, when patch Site ends with 500: - is retried with back-off + is requeued after 5s",
		},
		"gives up": {func(s *script) {
			s.reconcile("200", "add-rate-limited")
			s.reconcile("200", s.either("add-rate-limited", "forget"))
		}, "the key a: - is still requeued at the end + is dropped from the queue"},
		"panic": {func(s *script) {
			if s.isHead {
				s.Trace.Recovered = []engine.Note{{Text: "nil map"}}
			}
		}, "the check no-panic: - passes + fails: nil map"},
		"outcome": {func(s *script) { s.Outcomes = []behaviour.Passing{{Name: "the spec", Failed: !s.isHead}} }, "the spec: - fails + passes"},
		"slower": {func(s *script) {
			if s.wait(10 * time.Second); s.isHead {
				s.wait(5 * time.Second)
			}
			s.operator("Service s", "")
		}, "after the user's update Site a: - converges in 10s + converges in 15s"},
		"more writes": {func(s *script) {
			for range len(s.either("x", "xxxxx")) {
				s.operator("Service s", "")
			}
		}, "the request update Service: - once + 5 times"},

		"password":             {run: writes("ConfigMap c", "data: {f: RANDOM}", "", "")},
		"waived":               {run: writes("ConfigMap c", "data: {waived: %s}", "a", "b")},
		"position":             {run: writes("Site a", `status: {message: "failed at %s"}`, "/tmp/x/a.go:12", "pkg/b.go:40")},
		"current generation":   {run: writes("Site a", "metadata: {generation: %s}, status: {observedGeneration: %s}", "2", "3")},
		"order of finalizers":  {run: writes("Site a", "metadata: {finalizers: [%s]}", "a, b", "b, a")},
		"copied version":       {run: writes("ConfigMap c", `metadata: {resourceVersion: "%s"}, data: {seen: v%s}`, "41", "42")},
		"name of the operator": {run: func(s *script) { s.operator("Service "+s.random(), "") }},
		"order of fields":      {run: func(s *script) { s.call("/v1", s.either(`{"a":1,"b":2}`, `{"b":2,"a":1}`)) }},
		"deadline":             {run: func(s *script) { s.reconcile("200", "add-after "+s.either("9.998s", "9.997s")) }},
		"map order": {run: func(s *script) {
			s.operator("ConfigMap c", map[bool]string{true: "data: {f: a b}", false: "data: {f: b a}"}[s.isHead == (s.attempt == 1)])
		}},
		"order of creations": {run: func(s *script) {
			s.operator("Service s-bcdfg", "spec: {port: "+s.either("1", "2")+"}")
			s.operator("Service s-hjklm", "spec: {port: "+s.either("2", "1")+"}")
		}},
		"a read and a conflict more": {run: func(s *script) {
			if s.isHead {
				s.step(engine.Point{Process: "operator", Verb: "get", Kind: "Pod"}, "200")
				s.reconcile("409 Conflict", "add-rate-limited")
			}
			s.reconcile("200", "forget")
		}},
		"deleted before the slower side writes": {run: func(s *script) {
			if !s.isHead {
				s.operator("Site a", "status: {phase: Up}")
			}
			s.user("Site a", "-")
		}},
		"written by the cluster": {run: func(s *script) {
			s.operator("Job j", "status: {active: 0}")
			s.write("job-controller", "Job j", "status: {active: "+s.either("0", "1")+"}")
		}},
		"before the window": {run: func(s *script) {
			s.operator("Service "+s.either("s", "t"), "")
			s.From = len(s.Trace.Steps)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			for range 2 {
				found := behaviour.Compare(play(t, c.run), []oracle.Waiver{{Field: "data.waived"}})
				lines := found.Where(func(d *behaviour.RevisionDifference) bool { return !d.Incidental }).Lines()
				if got := strings.Join(strings.Fields(strings.Join(lines, " ")), " "); got != c.want {
					t.Fatalf("want %q, got %q", c.want, got)
				}
			}
		})
	}
}

func TestSecretsAreHiddenWhereverTheyAreCopied(t *testing.T) {
	found := behaviour.Compare(play(t, func(s *script) {
		s.user("Secret s", "data: {password: aHVudGVyMmh1bnRlcjI=}")
		s.call("/hunter2hunter2", s.either("a", "b")+" hunter2hunter2")
		s.operator("ConfigMap c", "data: {f: hunter2hunter2 "+s.either("a", "b")+"}")
	}), nil)
	checks, _ := found.Checks()
	if text := fmt.Sprint(found.Lines(), found.Entries(""), checks); len(found) != 2 || strings.Contains(text, "hunter2") {
		t.Errorf("want two differences without the password, got %s", text)
	}
}

func TestANameStaysAlthoughASecretRepeatsIt(t *testing.T) {
	for _, c := range []struct {
		key, value string
		isShown    bool
	}{{"type", "rabbitmq", true}, {"password", "mosquito", false}, {"type", "broker-4711", false}} {
		found := behaviour.Compare(play(t, func(s *script) {
			s.operator("Secret s", "data: {"+c.key+": "+base64.StdEncoding.EncodeToString([]byte(c.value))+"}")
			s.operator("Job j", "spec: {container: "+s.either("main", c.value)+"}")
		}), nil)
		if text := fmt.Sprint(found.Lines()); len(found) != 1 || strings.Contains(text, c.value) != c.isShown {
			t.Errorf("%+v: got %s", c, text)
		}
	}
}

func TestChecksHoldOnlyOnTheWorkingTree(t *testing.T) {
	env, err := expr.NewEnv([]expr.Kind{{Name: "Site", Kind: "Site", Names: []string{"site"}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range []func(*script){
		writes("Site b", "metadata: {labels: {example.com/a: %s}}", "one", `"t\"wo"`),
		writes("Site b", "metadata: {finalizers: [%s]}", "x", "z"),
		writes("Site b", "spec: {ref: {namespace: %s}}", "x", "z"),
		writes("Site b", "spec: {pods: [{name: a, env: [{name: %s, value: RANDOM}]}]}", "A", "B"),
		writes("Site b", "spec: {rules: [{verbs: [%s]}], %s: RANDOM}", "get", "list"),
		writes("Site b-bcdfg", "metadata: {name: b-bcdfg}, spec: {size: %s}", "1", "2"),
		func(s *script) { s.operator("Site "+s.either("b", "c"), "") },
	} {
		attempts := play(t, run)
		found := behaviour.Compare(attempts, nil)
		checks, _ := found.Checks()
		if len(checks) != len(found) || len(checks) == 0 {
			t.Errorf("want a check for each of %q, got %v", found.Lines(), checks)
		}
		for _, c := range checks {
			program, err := env.Compile(c["eventually"].(string))
			if err != nil {
				t.Fatal(c, err)
			}
			for side, r := range attempts[1] {
				objects := state.Objects{}
				for _, step := range r.Trace.Steps {
					objects.Apply(step.Changes)
				}
				if holds, err := program.Eval(objects); holds != (side == 1) {
					t.Errorf("%v on side %d: got %v, %v", c, side, holds, err)
				}
			}
		}
	}
}
