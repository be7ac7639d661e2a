package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const rackCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: racks.shop.example}
spec:
  group: shop.example
  names: {kind: Rack, plural: racks}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {type: integer}
                ready: {type: boolean}
                unset: {type: string}
                max-load: {type: number}
                since: {type: string, format: date-time}
                port: {x-kubernetes-int-or-string: true}
                phase: {type: string, enum: [Open, Closed]}
                extra: {type: object, x-kubernetes-preserve-unknown-fields: true}
                conditions:
                  type: array
                  items: {type: object, properties: {type: {type: string}, status: {type: string}}}
`

// rackScenario lacks the end of its only check. The Rack exists from 1s on, and the ConfigMap from 2s to 3s.
const rackScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: rack}
given:
  crds: [crd.yaml]
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default, labels: {app: web}}, spec: {containers: [{name: a, image: a}]}}
timeline:
  - at: 1s
    apply:
      apiVersion: shop.example/v1
      kind: Rack
      metadata: {name: top, namespace: default, finalizers: [shop.example/keep]}
      spec: {size: 1, ready: true, max-load: 2, since: "2020-01-01T00:00:00Z", port: 80, phase: Open, extra: {depth: 3}, conditions: [{type: Ready, status: "True"}]}
  - {at: 2s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: brief, namespace: default}}}
  - {at: 3s, delete: {kind: ConfigMap, name: default/brief}}
until: 20s
expect:
  - {name: c, `

func TestChecksThatCannotFail(t *testing.T) {
	for _, tc := range []struct{ check, mistake, warning string }{
		// What a schema rules out.
		{check: `never: 'RACK.spec.raedy'`, mistake: `rack("default/top").spec has no field "raedy" (did you mean "ready"?)`},
		{check: `eventually: '!has(RACK.spec.raedy)', within: 5s`, mistake: `no field "raedy"`},
		{check: `never: 'RACK.?spec.?raedy.orValue(false)'`, mistake: `no field "raedy"`},
		{check: `never: 'RACK["spec"]["max-lod"] > 5'`, mistake: `(did you mean "max-load"?)`},
		{check: `never: '"raedy" in RACK.spec'`, mistake: `no field "raedy"`},
		{check: `never: 'RACK.metadata.namespac == "a"', allowAbsent: true`, mistake: `(did you mean "namespace"?)`},
		{check: `never: 'object("racks.shop.example", "default/top").status.ready'`, mistake: `no field "status" (the schema has apiVersion, kind, metadata, spec)`},
		{check: `never: 'pods().filter(p, true).map(p, p.spec)[0].containers.exists(c, c.imag == "b")'`, mistake: `c has no field "imag"`},
		{check: `never: 'pod("default/web").labels.app == "b"'`, mistake: `no field "labels"`},
		{check: `never: 'RACK.spec.conditions.Ready == "False"'`, mistake: `is a list, and has no field "Ready"`},
		{check: `notAtEnd: 'RACK.spec.ready == "true"'`, mistake: `is a boolean, but is compared with "true", which is a string`},
		{check: `notAtEnd: 'RACK.spec.size in ["1", "2"]'`, mistake: `is a number, but is compared with "1"`},
		{check: `notAtEnd: '1 in RACK.metadata.finalizers'`, mistake: `each item of`},
		{check: `never: 'RACK.spec.since > timestamp("2019-01-01T00:00:00Z")'`, mistake: `which is a timestamp`},
		{check: `eventually: 'RACK != null', ofWhen: '!has(pod("default/web").spec.node)', within: 5s`, mistake: `no field "node"`},

		// What only a run shows.
		{check: `eventually: 'rack("default/topp") == null', within: 5s`, warning: `never existed (did you mean "default/top"?)`},
		{check: `notAtEnd: 'rack("elsewhere/another").spec.ready'`, warning: `never existed (the run had default/top)`},
		{check: `always: 'pods().all(p, secret("default/" + p.metadata.name) == null)'`, warning: `never existed`},
		{check: `always: 'jobs().all(j, j.status.failed == 0)'`, warning: `jobs() was always empty`},
		{check: `always: 'pods().filter(p, p.status.phase == "Failed").all(p, false)'`, warning: `== "Failed") was always empty`},
		{check: `never: 'pods().exists(p, p.metadata.labels.app == "shop" && p.status.phase == "Failed")'`, warning: `app was never "shop" (the run had web)`},
		{check: `always: 'pods().all(p, !(p.metadata.?labels[?"app"].orValue("") in ["shop"]))'`, warning: `was never "shop"`},
		{check: `never: 'pods().exists(p, p.metadata.name == "shop" && p.status.phase == "Failed")'`, warning: `p.metadata.name was never "shop"`},
		{check: `never: 'pods().exists(p, p.metadata.name.matches("^wbe") && p.status.phase == "Failed")'`, warning: `matches("^wbe") was never true`},
		{check: `always: 'pods().all(p, p.metadata.name.endsWith("db") ? false : true)'`, warning: `endsWith("db") was never true`},
		{check: `never: 'pods().exists(p, "broken" in p.metadata.labels)'`, warning: `never had the key "broken"`},
		{check: `never: 'pod("default/web").spec.initContainers.exists(c, true)'`, warning: `initContainers was always empty`},
		{check: `eventually: '!pods().exists(p, p.status.phase == "Failed")', of: 5s, within: 5s`, warning: `was never true`},
		{check: `eventually: 'configmap("default/brief") == null', within: 5s`, warning: `it passed at 0s, when configmap("default/brief") did not exist yet`},
		{check: `eventually: 'racks().all(r, false)', within: 5s`, warning: `racks() was still empty`},
		{check: `eventually: 'pod("default/web") != null', within: 5s`, warning: `true before the run began`},
		{check: `never: 'pod("default/web").metadata.labels.ap == "b"'`, warning: `never had the key "ap" (did you mean "app"?)`},
		{check: `never: 'RACK.spec.extra.dept > 5'`, warning: `(did you mean "depth"?)`},
		{check: `never: 'RACK.spec.extra.depth == "3"'`, warning: `never had the type of "3"`},
		{check: `never: 'RACK.spec.?size.orValue("") == "1"'`, warning: `its default "" is a string`},
		{check: `notAtEnd: '"shop.example/kep" in RACK.metadata.finalizers'`, warning: `(did you mean "shop.example/keep"?)`},
		{check: `never: 'pod("default/web").status.phase == "Faild"'`, warning: `the schema allows Pending, Running, Succeeded, Failed, Unknown`},
		{check: `never: 'RACK.spec.phase == "Shut"'`, warning: `the schema allows Open, Closed`},
		{check: `never: 'RACK.spec.conditions.exists(c, c.type == "Raedy")'`, warning: `(did you mean "Ready"?)`},
		{check: `never: 'RACK.spec.conditions.exists(c, c.status == "true")'`, warning: `(did you mean "True"?)`},
		{check: `notAtEnd: 'RACK.spec.size.startsWith("1")'`, warning: `cannot be evaluated`},
		{check: `never: 'RACK.spec.?phase.orValue("") == "Shut"', allowAbsent: true`, warning: `the schema allows Open, Closed`},
		{check: `never: 'RACK.spec.unset == null'`, warning: `write !has(`},
		{check: `never: 'RACK.spec.conditions[1].status == "False"'`, warning: `conditions[1] was never set`},
		{check: `never: 'pod("default/web").spec.os.name != "linux"'`, warning: `spec.os was never set`},
		{check: `notAtEnd: 'rack("production/top").spec.ready'`, warning: `(did you mean "default/top"?)`},
		{check: `eventually: 'pods().filter(p, p.status.phase == "Failed").size() == 0', of: 5s, within: 5s`, warning: `was always empty`},
		{check: `always: true`, warning: `reads no object`},
		{check: `atMost: [{count: 1, kind: Job, under: Rack}]`, warning: `lacks an object of kind Job with an owner of kind Rack`},
		{check: `atMost: [{count: 1, kind: Pod, under: Rack}]`, warning: `lacks an object of kind Pod with an owner of kind Rack`},
		{check: `atMost: [{count: 0, kind: Pod, under: Job}]`, warning: `no Job ever existed`},
		{check: `atMost: []`, warning: `its list is empty`},
		{check: `finalState: []`, warning: `its list is empty`},
		{check: `repairs: true`, warning: `could not have failed, because the run lacks an event that deletes or edits a child`},
		{check: `noStaleNotFound: 5s`, warning: `lacks a condition that reports an object as not found`},
		{check: `retriesBackOff: true`, warning: `lacks a reconcile that fails`},
		{check: `maxRecreations: 1`, warning: `lacks an object that a process creates`},
		{check: `maxRejections: 1`, warning: `lacks a write request`},
		{check: `rate: {kind: Pod, object: default/wep, atMost: 0, per: 1s}`, warning: `(did you mean "default/web"?)`},

		// Sound checks, of which CEL's type checker would reject several.
		{check: `never: 'secret("default/a") != null', allowAbsent: true`},
		{check: `never: 'secret("default/a").type == "b"', allowAbsent: true`},
		{check: `eventually: 'secret("default/a") == null', within: 5s, allowAbsent: true`},
		{check: `never: 'dyn(RACK.spec.phase) == "Shut"'`},
		{check: `never: 'pods().exists(p, p.metadata.labels.app == "shop")', allowAbsent: true`},
		{check: `never: 'pods().exists(p, p.metadata.labels.app == "web" && p.status.phase == "Failed")'`},
		{check: `never: 'pod("default/web") != null && RACK.metadata.?labels.orValue({"app": ""}).app == "web"'`},
		{check: `never: 'pods().exists(p, p.metadata.name.matches("^web") && p.status.phase == "Failed")'`},
		{check: `never: 'pods().exists(p, !p.metadata.name.startsWith("kube-") && p.status.phase == "Failed")'`},
		{check: `repairs: true, allowAbsent: true`},
		{check: `cleansUp: true`},
		{check: `deletionsComplete: 5s`},
		{check: `never: 'pods().exists(p, has(p.spec.os) && p.spec.os.name != "linux" || p.spec.?affinity.nodeAffinity.hasValue())'`},
		{check: `always: 'pods().filter(p, p.status.phase == "Failed").size() == 0'`},
		{check: `eventually: 'RACK != null && !pods().exists(p, p.status.phase == "Failed")', within: 5s`},
		{check: `stays: 'string(base64.decode("T3Blbg==")) == RACK.spec.phase'`},
		{check: `never: 'has(dyn(RACK.spec).later)', allowAbsent: true`},
		{check: `never: 'RACK.spec.unset == "a" || RACK.spec.phase == "Closed"'`},
		{check: `never: 'RACK.spec.conditions.exists(c, c.type == "NotReady")'`},
		{check: `eventually: 'configmap("default/brief") == null', within: 5s, lasting: true`},
		{check: `eventually: 'configmap("default/brief") == null', of: 2500ms, within: 5s`},
		{check: `notAtEnd: 'configmap("default/brief").metadata.name != ""'`},
		{check: `stays: 'RACK.spec.size == 1.0 && RACK.spec["max-load"] == 2 && RACK.spec.port == 80 && RACK.spec.since < "2021" && RACK.spec.ready != null'`},
		{check: `stays: 'RACK.spec.conditions == [{"type": "Ready", "status": "True"}] && RACK.spec.exists(key, key == "size") && size(RACK.spec) > 1'`},
		{check: `stays: 'RACK.?spec.orValue({}).?size.optMap(n, n + 1) == optional.of(2) && RACK.metadata.namespace == "default"'`},
		{check: `stays: 'namespaces().filter(n, n.metadata.creationTimestamp == pod("default/web").metadata.creationTimestamp).size() > 1 && pod("default/web").metadata.?labels[?"app"].hasValue()'`},
	} {
		t.Run(tc.check, func(t *testing.T) {
			text := rackScenario + strings.ReplaceAll(tc.check, "RACK", `rack("default/top")`) + "}\n"
			scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"rack.yaml": text, "crd.yaml": rackCRD}), "rack.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			s := scenarios[0]
			r, again := sim.Run(t, s, s.Variants()[0], sim.Options{}), sim.Run(t, s, s.Variants()[0], sim.Options{})
			if diff := cmp.Diff(r.Checks, again.Checks) + cmp.Diff(simulator.Review(r, checklint.Authored), simulator.Review(again, checklint.Authored)); diff != "" {
				t.Errorf("two runs differ:\n%s", diff)
			}
			if mistake := messageOf(r, check.ExpressionsFitSchemas); r.Red() != (tc.mistake != "") || !strings.Contains(mistake, tc.mistake) {
				t.Errorf("got the checks %+v, want the mistake %q", r.Checks, tc.mistake)
			}
			if err := simulator.CheckExpressions(s); (err != nil) != (tc.mistake != "") || err != nil && !strings.Contains(err.Error(), "rack.yaml:19:") {
				t.Errorf("without a run, got %v, want the mistake %q at line 19", err, tc.mistake)
			}
			if got := simulator.Review(r, checklint.Authored).Warnings; (got != nil) != (tc.warning != "") || got != nil && !strings.Contains(got[0].Message, tc.warning) {
				t.Errorf("got the warnings %v, want %q", got, tc.warning)
			}
		})
	}
}

func TestUnusedStubs(t *testing.T) {
	const text = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: cloud}
given:
  systems:
    - host: cloud.example
      routes: [{get: /v1/quotas, status: 503}, {get: /v1/*}, {delete: /v1/*, optional: true}, {sql: "*"}]
      records: [{path: /v2/disks, name: disks}, {path: /other, name: other}]
  applications: [{name: db, host: db.example, routes: [{get: /ready, when: "false"}, {get: /ready}]}]
  exec: [{command: dbctl status}]
  logs: [{container: db, text: ready}]
  webhooks: [{name: guard.example, deny: "no"}, {name: allows.example}]
controllers: [{name: asker, type: toy}]
expect: [{name: c, settles: 5s}]
`
	r, _ := runRequests(t, text, sim.Options{}, func(do func(time.Duration, string, string, string)) {
		do(0, "GET", "http://cloud.example/v1/quota", "")
		do(0, "GET", "http://cloud.example/v2/disks", "")
		do(0, "GET", "http://db.example/ready", "")
	})
	if got := simulator.Review(r, checklint.Generated).Warnings; got != nil {
		t.Errorf("want no warning about the stubs of a generated scenario, got %v", got)
	}
	var got []string
	for _, w := range simulator.Review(r, checklint.Authored).Warnings {
		problem, _, _ := strings.Cut(strings.TrimPrefix(w.Message, "nothing used the "), ";")
		got = append(got, problem)
	}
	want := []string{
		`route get: "/v1/quotas" (the nearest request was "/v1/quota")`, `collection "/other"`,
		`route get: "/ready" (that request was sent, but another field of this entry did not match, or an earlier entry answered)`,
		`stub of the command "dbctl status"`, `stub of the log of "db"`, `stub of the webhook "guard.example"`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}

func TestRunOverrulesAReplacedSchema(t *testing.T) {
	upgrade := "timeline:\n  - at: 500ms\n    apply:\n      " + strings.NewReplacer("unset:", "added:", "\n", "\n      ").Replace(rackCRD) + "\n"
	text := strings.Replace(rackScenario, "timeline:\n", upgrade, 1) + `stays: 'rack("default/top").spec.added == "a"'}`
	text = strings.Replace(text, "until:", "  - {at: 4s, patch: {kind: Rack, name: default/top, merge: {spec: {added: a}}}}\nuntil:", 1)
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"rack.yaml": text, "crd.yaml": rackCRD}), "rack.yaml"))
	if err == nil {
		err = simulator.CheckExpressions(scenarios...)
	}
	if err != nil {
		t.Fatal(err)
	}
	if r := sim.Run(t, scenarios[0], scenarios[0].Variants()[0], sim.Options{}); r.Red() {
		t.Errorf("want the added field to be readable, got %+v", r.Checks)
	}
}
