package supply

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestPrerequisites(t *testing.T) {
	type step = func(*recording)
	send := func(verb, kind, object string) step {
		return func(r *recording) {
			r.add(engine.Step{Point: engine.Point{Process: operator, Verb: verb, Kind: kind, Object: object}})
		}
	}
	create := func(process, kind, fields string) step {
		return func(r *recording) { r.write(process, manifestOf(t, kind, "some", fields)) }
	}
	cache := func(read protocol.CacheRead) step {
		return func(r *recording) {
			r.inform(read.Kind)
			read.APIVersion = manifestOf(t, read.Kind, "", "")["apiVersion"].(string)
			r.readCache(read)
		}
	}
	logs := func(text string) step {
		return func(r *recording) { r.Trace.Notes = append(r.Trace.Notes, engine.Note{Text: text}) }
	}
	miss := func(r *recording) { r.miss("Service", "a/db") }
	// The CRD has defaulted the phase, and the operator only adds its finalizer.
	hold := func(r *recording) {
		before := manifestOf(t, "Shop", "shop", "status: {phase: Pending}")
		after := manifestOf(t, "Shop", "shop", "metadata: {finalizers: [example.com/hold]}, status: {phase: Pending}")
		r.add(engine.Step{Point: engine.Point{Process: engine.User, Verb: "create", Kind: "Shop"}, Outcome: "201 Created"})
		r.add(engine.Step{
			Point: engine.Point{Process: operator, Verb: "update", Kind: "Shop"}, Outcome: "200 OK",
			Changes: []engine.Change{{Ref: refOf(after), Before: statetest.Revision(before), After: statetest.Revision(after)}},
		})
	}
	child := create(operator, "Pod", "metadata: {labels: {app: shop}}")
	token, tasks := cache(protocol.CacheRead{Kind: "Secret", Namespace: "ops", Name: "token"}), cache(protocol.CacheRead{Kind: "Task"})

	s := surroundingsOf(t, programOf(""), nil)
	for name, c := range map[string]struct {
		spec  string
		steps []step
		want  []string
	}{
		"a node selector":              {"nodeSelector: {disk: ssd}", nil, []string{`a Node that matches "disk=ssd"`}},
		"one that matches":             {"nodeSelector: {disk: ssd}", []step{create(engine.User, "Node", "metadata: {labels: {disk: ssd}}")}, nil},
		"one that cannot":              {"nodeSelector: {matchLabels: {disk: ssd}, matchExpressions: [{key: disk, operator: DoesNotExist}]}", nil, []string{`a Node that matches "disk=ssd,!disk"`}},
		"a kind never read":            {"namespaceSelector: {matchLabels: {a: b}}, ref: {kind: Service, name: db}", nil, nil},
		"a reference":                  {"ref: {kind: Service, name: db, namespace: shop}", []step{child, send("watch", "Service", "")}, []string{"Service shop/db"}},
		"one that exists":              {"ref: {kind: Service, name: some}", []step{create(engine.User, "Service", ""), send("watch", "Service", "")}, nil},
		"a 404":                        {"", []step{miss}, []string{"Service a/db"}},
		"a failed create":              {"", []step{miss, send("create", "Service", "a/db")}, nil},
		"another Shop":                 {"", []step{func(r *recording) { r.miss("Shop", "default/other") }}, nil},
		"an optional object":           {"", []step{child, token}, []string{"optional Secret ops/token"}},
		"a cache miss and its error":   {"", []step{miss, token, logs(`Secret "token" not found`)}, []string{"Secret ops/token", "Service a/db"}},
		"misses in any order":          {"", []step{token, cache(protocol.CacheRead{Kind: "ConfigMap", Name: "rules"})}, []string{"ConfigMap default/rules", "Secret ops/token"}},
		"no application":               {"", []step{send("list", "Deployment", "default")}, []string{"a Deployment"}},
		"a list for a cache":           {"", []step{send("list", "Deployment", ""), send("watch", "Deployment", "")}, nil},
		"a hit that the trace lacks":   {"", []step{cache(protocol.CacheRead{Kind: "Namespace", Labels: "a=b", Found: true})}, nil},
		"a lister's error":             {"", []step{send("watch", "Service", ""), logs(`services "db" not found`)}, []string{"Service default/db"}},
		"the error of a patch":         {"", []step{send("patch", "Service", "a/db"), logs(`services "db" not found`)}, []string{"Service a/db"}},
		"a search for children":        {"", []step{child, cache(protocol.CacheRead{Kind: "Pod", Labels: "role=leader"})}, nil},
		"a partner for an idle sample": {"", []step{tasks}, []string{"a Task"}},
		"one with a default phase":     {"", []step{tasks, hold}, []string{"a Task"}},
		"none for another sample":      {"", []step{tasks, child}, nil},
		"a selector that a list has": {
			"storeSelector: {matchLabels: {store: web}}",
			[]step{child, cache(protocol.CacheRead{Kind: "Secret"}), cache(protocol.CacheRead{Kind: "Pod", Labels: "part=db,store=web"})},
			[]string{`a Pod that matches "part=db,store=web"`},
		},
		"a selector without a kind": {
			"selector: {matchExpressions: [{key: a, operator: In, values: [b, c]}]}",
			[]step{child, cache(protocol.CacheRead{Kind: "Service"})}, []string{`a Service that matches "a in (b,c)"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s.sample.RepositoryObject.Object["spec"] = statetest.Decode(t, c.spec)
			r := newRecording().begin(scriptWith(s))
			for _, record := range c.steps {
				record(r)
			}
			var got []string
			for _, need := range Prerequisites(s.Operator, s.sample, r.Result) {
				got = append(got, map[bool]string{true: "optional "}[need.IsOptional]+need.String())
			}
			wantEqual(t, c.want, got)
		})
	}
}
