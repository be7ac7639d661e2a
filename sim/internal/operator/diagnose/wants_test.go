package diagnose

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A namedRevision is an engine.Revision with a name and content.
type namedRevision struct {
	revision
	ref engine.Ref
}

func (r namedRevision) Ref() engine.Ref { return r.ref }

// creation returns a step in which a process creates an object, given in YAML flow style.
func creation(process, kind, metadata string) engine.Step {
	o := discover.ParseObjects("", []byte("{apiVersion: v1, kind: "+kind+", metadata: {"+metadata+"}}"))[0]
	ref := engine.Ref{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName()}
	return engine.Step{
		Point:   engine.Point{Process: process, Verb: "create", Kind: kind, Object: ref.Key()},
		Changes: []engine.Change{{Type: engine.Added, Ref: ref, After: namedRevision{revision{content: o.Object}, ref}}},
	}
}

func sent(verb, kind, object, outcome string) engine.Step {
	return request(discover.ProgramName, verb, kind, object, outcome).Steps[0]
}

func TestWants(t *testing.T) {
	child := creation(discover.ProgramName, "Pod", "name: child, namespace: default, labels: {app: gear}")
	secretMiss := lockstep.CacheRead{APIVersion: "v1", Kind: "Secret", Namespace: "ops", Name: "token"}
	for name, c := range map[string]struct {
		spec  string
		steps []engine.Step
		reads []lockstep.CacheRead
		log   string
		stuck bool
		want  []string
	}{
		"a node selector":    {spec: "nodeSelector: {disk: ssd}", want: []string{`a Node that matches "disk=ssd"`}},
		"one that matches":   {spec: "nodeSelector: {disk: ssd}", steps: []engine.Step{creation(engine.User, "Node", "name: a, labels: {disk: ssd}")}},
		"a kind never read":  {spec: "namespaceSelector: {matchLabels: {a: b}}, ref: {kind: Service, name: db}"},
		"a reference":        {spec: "ref: {kind: Service, name: db, namespace: shop}", steps: []engine.Step{sent("watch", "Service", "", "200")}, want: []string{"Service shop/db"}},
		"a 404":              {steps: []engine.Step{sent("get", "Service", "a/db", "404")}, want: []string{"Service a/db"}},
		"a failed create":    {steps: []engine.Step{sent("get", "Service", "a/db", "404"), sent("create", "Service", "a/db", "422")}},
		"an optional object": {steps: []engine.Step{child, sent("watch", "Secret", "", "200")}, reads: []lockstep.CacheRead{secretMiss}},
		"a cache miss and its error": {
			steps: []engine.Step{child, sent("watch", "Secret", "", "200")}, reads: []lockstep.CacheRead{secretMiss},
			log: `Secret "token" not found`, stuck: true, want: []string{"Secret ops/token"},
		},
		"no application":     {steps: []engine.Step{sent("list", "Deployment", "default", "200")}, want: []string{"a Deployment"}},
		"a list for a cache": {steps: []engine.Step{sent("list", "Deployment", "", "200"), sent("watch", "Deployment", "", "200")}},
		"a lister's error":   {steps: []engine.Step{sent("watch", "Service", "", "200")}, log: `services "db" not found`, want: []string{"Service default/db"}},
		"a search for children": {
			steps: []engine.Step{child}, reads: []lockstep.CacheRead{{APIVersion: "v1", Kind: "Pod", Labels: "role=leader"}}, stuck: true,
		},
		"a selector that a list has": {
			spec: "storeSelector: {matchLabels: {store: web}}", steps: []engine.Step{child, sent("watch", "Secret", "", "200")},
			reads: []lockstep.CacheRead{{APIVersion: "v1", Kind: "Secret"}, {APIVersion: "v1", Kind: "Pod", Labels: "part=db,store=web"}},
			want:  []string{`a Pod that matches "part=db,store=web"`},
		},
		"a selector without a kind": {
			spec:  "selector: {matchExpressions: [{key: a, operator: In, values: [b, c]}]}",
			steps: []engine.Step{child, sent("watch", "Service", "", "200")}, reads: []lockstep.CacheRead{{APIVersion: "v1", Kind: "Service"}},
			want: []string{`a Service that matches "a in (b,c)"`},
		},
	} {
		run := &engine.Trace{Steps: append([]engine.Step{creation(engine.User, "Gear", "name: one, namespace: default")}, c.steps...), Notes: []engine.Note{{Text: c.log}}}
		var got []string
		for _, w := range Wants(&discover.Operator{}, gear("spec: {"+c.spec+"}"), &simrun.Result{Trace: run, CacheReads: c.reads}, c.stuck) {
			got = append(got, w.String())
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// A run depends on an object only if the operator read it, not if its cache merely held it.
func TestRead(t *testing.T) {
	run := &engine.Trace{Steps: []engine.Step{creation(engine.User, "Secret", "name: a, namespace: x, labels: {role: key}"), sent("watch", "Secret", "", "200")}}
	for want, all := range map[bool][][]lockstep.CacheRead{
		true:  {nil, {{Kind: "Secret", Namespace: "x", Name: "a", Found: true}}, {{Kind: "Secret", Labels: "role=key", Found: true}}},
		false: {{{Kind: "Secret", Namespace: "x", Name: "b", Found: true}}, {{Kind: "Secret", Labels: "role=lock", Found: true}}, {{Kind: "Pod", Found: true}}},
	} {
		for _, reads := range all {
			if got := Read([]string{discover.ProgramName}, &simrun.Result{Trace: run, CacheReads: reads}, engine.Ref{Kind: "Secret", Namespace: "x", Name: "a"}); got != want {
				t.Errorf("%+v: got %v", reads, got)
			}
		}
	}
}

func TestTelemetryDoesNotHinder(t *testing.T) {
	at := func(seconds time.Duration, s engine.Step) engine.Step {
		s.Raised, s.At = seconds*time.Second, seconds*time.Second
		return s
	}
	call := func(host, path string) engine.Step { return sent(engine.VerbCall, host, path, lockstep.Refused) }
	event := creation(discover.ProgramName, "Event", "name: e")
	event.Changes[0].After.Content()["message"] = "cannot reach queue:4222"
	run := &engine.Trace{Steps: []engine.Step{
		call("stats.example", "/start"), call("queue:4222", "/"),
		at(30, creation(engine.User, "Gear", "name: one")), at(30, sent(engine.VerbDeliver, "Gear", "one", "delivered")),
		at(30, call("stats.example", "/created")), at(30, call("db-0.shop:5432", "/")), at(30, event), at(60, call("updates.example", "/")),
	}}
	for host, want := range map[string]bool{"stats.example": false, "updates.example": false, "other": false, "db-*.shop:5432": true, "queue:4222": true} {
		if got := Hindered([]string{discover.ProgramName}, run, simrun.Advice{Kind: simrun.UnansweredHost, Subject: host}); got != want {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
}

// An empty list of another custom kind is a want only if the operator creates nothing for the sample.
func TestWantsAPartner(t *testing.T) {
	o := &discover.Operator{CRDs: discover.ParseObjects("", []byte(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
  metadata: {name: axles.a.example}, spec: {group: a.example, names: {kind: Axle, plural: axles}}}`))}
	idle := []engine.Step{creation(engine.User, "Gear", "name: one, namespace: default"), sent("watch", "Axle", "", "200")}
	for want, steps := range [][]engine.Step{append(idle[:2:2], creation(discover.ProgramName, "Service", "name: child")), idle} {
		r := &simrun.Result{Trace: &engine.Trace{Steps: steps}, CacheReads: []lockstep.CacheRead{{APIVersion: "a.example/v1", Kind: "Axle"}}}
		if got := Wants(o, gear("spec: {}"), r, true); len(got) != want {
			t.Errorf("want %d wants, got %v", want, got)
		}
	}
}
