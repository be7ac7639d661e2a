package export

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// hostile is a text in YAML that a shell, a here-document, a Go literal or a terminal might take for more.
const hostile = `"it's \"$(touch pwned)\" ` + "`touch pwned`" + ` \\ %s\nEOF\n*/ \e[31m\u202e\n"`

const role = "apply: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}}"

var (
	sticky = bug{
		name: "sticky", quirks: "sticky", check: "pathIndependent", more: "description: The user removes an annotation.",
		events: []string{site("annotations: {example.com/tier: gold}"), edit("annotations: null")},
	}
	recreated = bug{name: "recreated", quirks: "recreates", check: "cleansUp", events: []string{site(""), deletion("Site", "propagation: Foreground")}}
	refused   = bug{name: "refused", quirks: "no-default-port", check: "admittedWorks", events: []string{site("exposed: true")}}
	panics    = bug{name: "panics", quirks: "panics", check: "noWriteLoop: 30s", events: []string{site("tls: {}")}}
	loops     = bug{name: "loops", quirks: "stamps polls unwatched", check: "noWriteLoop: 30s", events: []string{site("")}}
	small     = bug{name: "small claim", quirks: "creates-only", check: "pathIndependent", events: []string{site("storage: 1Gi"), edit("storage: 2Gi")}}
	quoted    = bug{
		name: "quoted", quirks: "creates-only", check: "pathIndependent", more: "description: " + hostile,
		events: []string{site("data: {motd: " + hostile + "}"), site(`data: {motd: "$(touch pwned)\nEOF\n'"}`)},
	}
)

// Each plan fails with the bug, as Rehearse proves, and passes with each fix, also without the rest of a cluster if it
// has a spec.
func TestPlansPassAfterAFix(t *testing.T) {
	secret := "objects: [{apiVersion: v1, kind: Secret, metadata: {name: token, namespace: default}}, {apiVersion: v1, kind: Secret, metadata: {name: other, namespace: default}}]"
	for _, c := range []struct {
		bug
		claim, noSpec string
		// fixes are quirks with which the operator is correct too. has and lacks are texts of the script.
		fixes      []string
		has, lacks string
	}{
		{bug: sticky, claim: "ConfigMap shop has no metadata.annotations.example.com/tier"},
		{bug: recreated, claim: "ConfigMap shop is not created again"},
		{bug: refused, claim: "Service shop exists, or the status of Site shop says why not", fixes: []string{"explains"}},
		{bug: panics, claim: "the operator does not panic", noSpec: "only the operator's log", has: "or_rejected k create"},
		{
			bug:   bug{name: "panics after an edit", quirks: "panics", check: panics.check, events: []string{site(""), edit("tls: {}"), deletion("Site", "")}},
			claim: "the operator does not panic", noSpec: "only the operator's log", has: "!= '' ||", lacks: "delete sites",
		},
		{bug: loops, claim: "ConfigMap shop stops changing", noSpec: "only be a script", has: "configmaps/shop '{.metadata.resourceVersion}'"},
		{
			bug:   bug{name: "hot loop", quirks: "stamps", check: loops.check, events: loops.events},
			claim: "ConfigMap shop stops changing", noSpec: "only be a script", has: "rests 5 ",
		},
		{
			bug:   bug{name: "replaced", quirks: "replaces polls unwatched", check: "noFlapping: 30s", events: loops.events},
			claim: "ConfigMap shop-churn stops changing", noSpec: "only be a script", has: "configmaps/shop-churn '{.metadata.uid}'",
		},
		{
			bug:   bug{name: "growth", quirks: "multiplies polls unwatched", check: "noGrowth: 30s", events: loops.events},
			claim: "the ConfigMap objects stop changing", noSpec: "only be a script", has: "configmaps '{.items[*].metadata.uid}'",
		},
		{bug: small, claim: "PersistentVolumeClaim shop has the expected spec.resources.requests.storage", noSpec: "only a bound claim may grow", has: "'{.status.phase}' = Bound"},
		{bug: quoted, claim: "ConfigMap shop has the expected data.motd"},
		{
			bug:   bug{name: "missing key", quirks: "creates-only", check: "pathIndependent", events: []string{site(""), edit("data: {app.conf: db.default.svc}")}},
			claim: "ConfigMap shop has the expected data.app.conf", has: `'{.data.app\.conf}' = db.repro-`,
		},
		{
			bug:   bug{name: "left behind", quirks: "keeps-extra", check: "pathIndependent", events: []string{site("extra: true, secret: token"), edit("extra: false")}, given: secret},
			claim: "ConfigMap shop-extra is deleted", has: "holds the data of Secret token", lacks: "other",
		},
		{
			bug: bug{
				name: "initial object", quirks: "sticky", check: "pathIndependent", events: []string{edit("annotations: null")},
				given: "objects: [" + strings.TrimPrefix(site("annotations: {a: b}"), "apply: ") + "]",
			},
			claim: "ConfigMap shop has no metadata.annotations.a", has: "'{.metadata.annotations.a}' = b\n",
		},
		{bug: bug{name: "not repaired", quirks: "unwatched", check: "repairs", events: []string{site(""), deletion("ConfigMap", "")}}, claim: "ConfigMap shop exists"},
		{
			bug:   bug{name: "pending requeue", quirks: "unwatched looks-again", check: "repairs", events: []string{site(""), deletion("ConfigMap", "")}},
			claim: "ConfigMap shop exists", has: "sleep 90\n",
		},
		{
			bug:   bug{name: "missed wake-up", quirks: "unwatched", check: "restartChangesNothing", events: []string{site("data: {a: b}"), "patch: {kind: ConfigMap, name: default/shop, merge: {data: {a: c}}}"}},
			claim: "ConfigMap shop has the expected data.a",
		},
		{bug: bug{name: "listed twice", quirks: "duplicates", check: "statusIsTrue", events: []string{site("")}}, claim: "Site shop has one condition Ready"},
		{bug: bug{name: "lost input", quirks: "false-is-unset", check: "inputStays", events: []string{site("cached: false")}}, claim: "Site shop has the expected spec.cached"},
		{
			bug:   bug{name: "stuck deletion", quirks: "keeps-finalizer", check: "cleansUp", events: []string{site("finalized: true"), deletion("Site", "")}},
			claim: "Site shop is deleted", has: `{"finalizers":null}`,
		},
		{
			bug:   bug{name: "one namespace", quirks: "sticky one-namespace", check: "pathIndependent", events: sticky.events},
			claim: "ConfigMap shop has no metadata.annotations.example.com/tier", has: "in the namespace default only",
		},
		{
			bug:   bug{name: "needless fake", quirks: "sticky", check: "pathIndependent", events: sticky.events, given: "exec: [{command: ls}]"},
			claim: "ConfigMap shop has no metadata.annotations.example.com/tier",
		},
		{
			bug:   bug{name: "no owner", quirks: "unowned", check: "cleansUp", events: []string{site(""), deletion("Site", "")}},
			claim: "ConfigMap shop is deleted", noSpec: "envtest has no garbage collector",
		},
		{
			bug:   bug{name: "stuck pod", quirks: "keeps-pod", check: "recovers", events: []string{site("zone: nowhere"), edit("zone: zone-a")}},
			claim: "ConfigMap shop exists", noSpec: "the finding is about the state of pods",
		},
		{
			bug:   bug{name: "behind a pod", quirks: "sticky", check: "pathIndependent", events: []string{site("zone: zone-a, annotations: {a: b}"), edit("annotations: null")}},
			claim: "ConfigMap shop has no metadata.annotations.a", noSpec: "in a simulated run without them",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !night.Enabled() && c.name == "hot loop" {
				t.Skip("nightly: the case loops has the same writes, but fewer of them")
			}
			r, p := c.sharedPlan(t)
			script, err := p.Script(OwnNamespaces)
			if err != nil || p.claim != c.claim || !strings.Contains(script, c.has) || c.lacks != "" && strings.Contains(script, c.lacks) {
				t.Errorf("expected the claim %q, with %q and without %q, found %v and:\n%s", c.claim, c.has, c.lacks, err, script)
			}
			givens := []string{"cluster"}
			if _, err := p.Spec(Scaffold); (err == nil) != (c.noSpec == "") || err != nil && !strings.Contains(err.Error(), c.noSpec) {
				t.Errorf("spec: expected the error %q, found %v", c.noSpec, err)
			} else if err == nil {
				givens = append(givens, "envtest")
			}
			for _, fix := range append(c.fixes, "none") {
				for _, cluster := range givens {
					given := withoutFakes(r.Scenario.Given)
					if cluster == "envtest" {
						given.Fakes = nil
					}
					fixed, err := (rehearser{p}).rehearse(r, given, runner(t, fix))
					if err != nil || !(rehearser{p}).passesIn(fixed) {
						t.Errorf("expected a pass with the fix %s in the %s, found a failure: %v", fix, cluster, err)
					}
				}
			}
		})
	}
}

// The specs are part of package conformance, which runs them on a real API server.
func TestGoldenFiles(t *testing.T) {
	for _, b := range []bug{sticky, recreated, refused, quoted} {
		t.Run(b.name, func(t *testing.T) {
			r, p := b.sharedPlan(t)
			script, err := p.Script(OwnNamespaces)
			if golden(t, "testdata/"+b.name+".sh", script); err != nil {
				t.Error(err)
			}
			if page := ScriptOf(r, "check"); commandsOf(page) != commandsOf(script) {
				t.Errorf("expected the same script for the page but for its pauses, found:\n%s", page)
			}
			spec, err := p.Spec(SpecPackage{Package: "conformance", Client: "exportClient"})
			if err != nil {
				t.Fatal(err)
			}
			golden(t, "../../../cmd/vmreplay/internal/conformance/exported_"+b.name+"_test.go", "// Code generated by TestGoldenFiles of package export. DO NOT EDIT.\n\n//go:build conformance\n\n"+spec)
		})
	}
}

// commandsOf returns a script without its pauses, and without the time limit that follows from them.
func commandsOf(script string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(script, "\n"), func(line string) bool {
		return strings.HasPrefix(line, "sleep ") || strings.Contains(line, "TIMEOUT:-")
	}), "\n")
}

// After a short pause, a requeue that is still pending would repair the ConfigMap, and the script would pass.
func TestScriptOfKeepsThePauses(t *testing.T) {
	r, _ := bug{quirks: "unwatched looks-again", check: "repairs", events: []string{site(""), deletion("ConfigMap", "")}}.plan(t)
	if script := ScriptOf(r, "check"); !strings.Contains(script, "sleep 90\n") {
		t.Errorf("expected the pause of 90 s, found:\n%s", script)
	}
}

func TestRefusals(t *testing.T) {
	const balancer = "neighbours: [{kind: Service, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}]"
	edited := func(more ...string) []string { return append([]string{sticky.events[0], sticky.events[1]}, more...) }
	for want, b := range map[string]bug{
		"found that it passes":    {quirks: "none", events: edited()},
		"needs an injected fault": {events: edited(), more: "informerDelays: [{process: operator, kind: Site, lag: 1s}]"},
		"line 11: the finding needs a fault: expected only apply, patch and delete in the timeline, found restart": {events: edited("restart: operator")},
		"needs a fake: without the scenario's neighbours": {
			events: []string{site("exposed: true, type: LoadBalancer, annotations: {a: b}"), edit("annotations: null")}, given: balancer,
		},
		"expected waits of at most 15m0s, found one of 3h0m0s": {events: []string{sticky.events[0], "at: 3h10s, " + sticky.events[1]}, more: "until: 3h2m"},
		"changes the Node node-a":                              {events: edited("patch: {kind: Node, name: node-a, merge: {metadata: {labels: {a: b}}}}")},
		"changes the ConfigMap settings": {
			events: edited("patch: {kind: ConfigMap, name: system/settings, merge: {data: {a: b}}}"),
			given:  "objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: system}}]",
		},
		"allow that with --cluster-scoped":               {events: edited(role)},
		"whose requests change nothing":                  {quirks: "spins", check: "noWriteLoop: 30s", events: []string{site("")}},
		"found the check check, which has no equivalent": {events: edited(), check: `never: 'site("default/shop").spec.?annotations.hasValue()'`},
		"only the operator's authors know":               {events: []string{site("size: 1"), edit("size: 2")}, check: "fieldsHaveEffect"},
	} {
		t.Run(want, func(t *testing.T) {
			if b.quirks == "" {
				b.quirks = "sticky"
			}
			if b.check == "" {
				b.check = "pathIndependent"
			}
			r, p, err := b.export(t)
			if err == nil {
				_, err = p.Script(OwnNamespaces)
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("expected an error with %q, found %v", want, err)
			}
			if script := ScriptOf(r, "check"); script != "" {
				t.Errorf("expected no script for the page, found:\n%s", script)
			}
		})
	}
}

func TestRejectingTheEditFixesAClaimThatDoesNotGrow(t *testing.T) {
	p := &planner{violation: &run.OracleFailure{Oracle: "later-work-follows"}}
	p.difference.Change = "small-claim"
	if edit, creation := p.rejectionFixes(mergePatch, true), p.rejectionFixes(create, false); !edit || creation {
		t.Errorf("expected that only the edit may be rejected, found %v and %v for the creation", edit, creation)
	}
}

func TestPathOf(t *testing.T) {
	content := map[string]any{
		"metadata": map[string]any{"finalizers": []any{"a.b/c", "d"}, "labels": map[string]any{"a": "1", "a.b": "2", `$(x) 'y' "z" {}[],@`: "3", `back\slash`: "4"}},
		"ports":    []any{map[string]any{"port": int64(80), "to": "web"}, map[string]any{"port": int64(443), "to": "tls"}},
		"volumes":  []any{map[string]any{"name": "token-x7k2p", "size": "1Gi"}, map[string]any{"name": `say "hi"`, "size": "2Gi"}},
		"args":     []any{"-v", map[string]any{"on": false}},
	}
	for field, want := range map[string]string{
		"metadata.labels.a.b": "2", `metadata.labels.$(x) 'y' "z" {}[],@`: "3", "metadata.finalizers[a.b/c]": "a.b/c",
		"ports[443].to": "tls", `volumes[say "hi"].size`: "2Gi", "args[1].on": "false", "args": `["-v",{"on":false}]`,
		// JSONPath has no escape for a backslash, and a generated name differs in another cluster.
		`metadata.labels.back\slash`: "", "volumes[token-*].size": "", "ports[8080].to": "",
	} {
		path, ok := pathOf(field, content)
		if got := (probe{path: path}).in(content); ok != (want != "") || ok && got != want {
			t.Errorf("%s: expected %q, found %q at %s (%v)", field, want, got, path, ok)
		}
	}
}

func TestSuiteIn(t *testing.T) {
	const start = "package web_test\nimport rt \"sigs.k8s.io/controller-runtime/pkg/client\"\n"
	for source, want := range map[string]SpecPackage{
		start + "var kube rt.Client": {Package: "web_test", Client: "kube"},
		start + "var (k8sClient rt.Client; other rt.Client)\nfunc init() { ctrl.NewManager(nil) }": {Package: "web_test", Client: "k8sClient", HasManager: true},
		start + "// var k8sClient rt.Client\nfunc f() { var c rt.Client }":                         {},
		"not Go": {},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "suite_test.go"), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := SuiteIn(dir); got != want || (err != nil) != (want == SpecPackage{}) {
			t.Errorf("%s: expected %+v, found %+v and %v", source, want, got, err)
		}
	}
}
