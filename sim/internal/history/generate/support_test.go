package generate_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

var (
	shops      = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "shops"}
	configMaps = schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}
)

// An operator copies the spec of each Shop into a ConfigMap. Its zero value is correct.
type operator struct {
	// forgets are the fields that it does not compare. It still copies them when it updates the ConfigMap.
	forgets []string
	// metadata maps fields to "labels" or "annotations", into which it copies them too.
	metadata map[string]string
	// fumbles is a field with which its updates of the ConfigMap are invalid.
	fumbles string
	// spins lists fields that together make it update the ConfigMap for ever.
	spins []string
	// unwatched makes it miss the events of ConfigMaps.
	unwatched bool
	// shards is how many more ConfigMaps it creates for a Shop with spec.replicas.
	shards int
	// banner makes it create a further ConfigMap for spec.banner, which it never updates.
	banner bool
	// polls, if not 0, makes it reconcile each Shop again after that time.
	polls time.Duration
	// givesUp makes it retry no reconcile.
	givesUp bool
	// fetched, if set, makes it request spec.url, and receives the outcome.
	fetched func(host string, err error)
	// prepare, if set, may change the spec before the operator copies it, or fail the reconcile.
	prepare func(spec map[string]any) error
}

func (op operator) run(ctx context.Context, env *agent.Env, _ string) error {
	client, queue := dynamic.NewForConfigOrDie(sim.RESTConfig(env)), sim.Queue(env, "shops")
	context.AfterFunc(ctx, queue.ShutDown)
	enqueue := func(o any) {
		if u, ok := o.(*unstructured.Unstructured); ok {
			queue.Add(u.GetName())
		}
	}
	// Keys have no namespace. A list of all namespaces would add the key of kube-root-ca.crt several times
	// at once, and the Go scheduler would decide how often the worker gets it.
	factory := dynamicinformer.NewFilteredDynamicSharedInformerFactory(client, 0, "default", nil)
	handler := cache.ResourceEventHandlerFuncs{AddFunc: enqueue, DeleteFunc: enqueue, UpdateFunc: func(_, o any) { enqueue(o) }}
	factory.ForResource(shops).Informer().AddEventHandler(handler)
	if !op.unwatched {
		factory.ForResource(configMaps).Informer().AddEventHandler(handler)
	}
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	for {
		name, down := queue.Get()
		if down {
			return nil
		}
		if err := op.reconcile(ctx, env, client, name); err != nil {
			sim.Logger(env).Error(err, "cannot reconcile")
			if !op.givesUp {
				queue.AddRateLimited(name)
			}
		} else {
			queue.Forget(name)
		}
		if op.polls > 0 {
			queue.AddAfter(name, op.polls)
		}
		queue.Done(name)
	}
}

func (op operator) reconcile(ctx context.Context, env *agent.Env, client dynamic.Interface, name string) error {
	shop, err := client.Resource(shops).Namespace("default").Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || err == nil && shop.GetDeletionTimestamp() != nil {
		return nil
	} else if err != nil {
		return err
	}
	api, spec := client.Resource(configMaps).Namespace("default"), jsonobj.Map(shop.Object, "spec")
	if err := op.fetch(env, jsonobj.String(spec, "url")); err != nil {
		return err
	}
	if op.prepare != nil {
		if err := op.prepare(spec); err != nil {
			return err
		}
	}
	for i := 0; spec["replicas"] != nil && i < op.shards; i++ {
		if _, err := api.Create(ctx, childOf(shop, fmt.Sprint(name, "-shard-", i), nil), metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	if op.banner && spec["banner"] != nil {
		banner := childOf(shop, name+"-banner", map[string]any{"text": fmt.Sprint(spec["banner"])})
		if _, err := api.Create(ctx, banner, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	data := map[string]any{"kind": "shop"}
	for field, value := range spec {
		data[field] = fmt.Sprint(value)
	}
	child := childOf(shop, name, data)
	for field, place := range op.metadata {
		if data[field] != nil {
			unstructured.SetNestedField(child.Object, data[field], "metadata", place, field)
		}
	}
	old, err := api.Get(ctx, name, metav1.GetOptions{})
	if err == nil && op.spins != nil && !slices.ContainsFunc(op.spins, func(field string) bool { return spec[field] == nil }) {
		data["version"] = old.GetResourceVersion()
	}
	switch {
	case apierrors.IsNotFound(err):
		_, err = api.Create(ctx, child, metav1.CreateOptions{})
	case err == nil && (!reflect.DeepEqual(op.compared(jsonobj.Map(old.Object, "data")), op.compared(data)) || !metav1.IsControlledBy(old, shop)):
		child.SetResourceVersion(old.GetResourceVersion())
		if spec[op.fumbles] != nil {
			child.SetLabels(map[string]string{"not a key": ""})
		}
		_, err = api.Update(ctx, child, metav1.UpdateOptions{})
	}
	return err
}

func (op operator) fetch(env *agent.Env, url string) error {
	if op.fetched == nil || url == "" {
		return nil
	}
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := env.Systems().RoundTrip(request)
	if op.fetched(request.URL.Hostname(), err); err != nil {
		return err
	}
	return response.Body.Close()
}

func (op operator) compared(data map[string]any) map[string]any {
	data = maps.Clone(data)
	maps.DeleteFunc(data, func(field string, _ any) bool { return slices.Contains(op.forgets, field) })
	return data
}

func childOf(shop *unstructured.Unstructured, name string, data map[string]any) *unstructured.Unstructured {
	child := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": data}}
	child.SetName(name)
	child.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(shop, shop.GroupVersionKind())})
	return child
}

// A setting is an operator, with the Shop whose histories are generated.
type setting struct {
	operator
	// schema is the schema of the spec, spec the sample's, and given the scenario's section of that name.
	schema, spec, given string
	seed                uint64
}

// textFields returns a setting whose schema has the fields f0, f1 and so on. The sample has none of them.
func textFields(n int, op operator) setting {
	var properties strings.Builder
	for i := range n {
		fmt.Fprintf(&properties, "f%d: {type: string}, ", i)
	}
	return setting{operator: op, schema: "{type: object, properties: {" + properties.String() + "}}", seed: 1}
}

// A fakeRun is a history that a host ran.
type fakeRun struct {
	action.History
	// id holds the history's sentences and the hash of its run.
	id    string
	steps int
	loops bool
}

// A failure is a violation that a campaign has reported.
type failure struct {
	*finding.Claim
	History action.History
	// Fields are the further fields that the mistake gets wrong.
	Fields []string
}

// A host runs the histories of one Shop, and records them and their failures. It implements loop.World.
type host struct {
	*generate.SampleSearch
	t          *testing.T
	simulator  *run.Simulator
	variations history.Variations
	options    sim.Options
	campaign   generate.Campaign
	runs       []fakeRun
	failures   []*failure
	repeated   int
	// unread are the fields that the operator's code is taken not to read.
	unread []string
	// onRun, if set, is called after each run.
	onRun func()
}

func (s setting) start(t *testing.T) *host {
	t.Helper()
	text := fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: shop}
given: {%s}
controllers: [{name: operator, type: shops}]
timeline: [{at: 1s, apply: {apiVersion: example.com/v1, kind: Shop, metadata: {name: shop, namespace: default}, spec: {%s}}}]
until: 30s
`, s.given, s.spec)
	dir := testfiles.New(t, map[string]string{"shop.yaml": text, "crd.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shops.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Shop, plural: shops}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: ` + s.schema + `}}}}]
`})
	h := &host{t: t, options: sim.Options{Seed: s.seed, References: oracle.NewReferences()}, campaign: generate.Campaign{Seed: s.seed}}
	base, err := sim.New(sim.Pack{Name: "shops", Controllers: []run.RunnableController{{Type: "shops", Variants: []string{"none"}, Run: s.run}}})
	if err == nil {
		h.simulator, err = base.With(filepath.Join(dir, "crd.yaml"))
	}
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := h.simulator.Load(filepath.Join(dir, "shop.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	h.variations = history.Variations{Scenario: loaded[0], Text: []byte(text), Dir: dir}
	subjects := h.variations.Subjects(sim.Run(t, loaded[0], "none", h.options).Trace)
	if len(subjects) != 1 {
		t.Fatalf("got %d subjects, want the Shop", len(subjects))
	}
	h.SampleSearch = h.campaign.Add(subjects[0], h)
	h.UseOf = func(path delta.Path) coverage.FieldUse {
		return coverage.FieldUse{Unread: slices.Contains(h.unread, path.String())}
	}
	return h
}

// do executes a task in a loop of its own.
func (h *host) do(ctx context.Context, task loop.Task) *host {
	h.t.Helper()
	err := new(loop.Loop).Do(ctx, func(t *loop.T) {
		t.Triage = h.triage
		t.Observe = func(t *loop.T, _ loop.Case, r loop.CaseResult) (again bool) {
			t.Check(r.Err)
			return false
		}
		task(t)
	})
	if err != nil {
		h.t.Fatal(err)
	}
	return h
}

// ample is a limit that no campaign of these tests reaches without chains.
const ample = 400

// search runs the campaign up to a limit. watch begins after the creation, before any other history has run.
func (h *host) search(limit int, watch loop.Task) *host {
	h.t.Helper()
	return h.do(h.t.Context(), func(t *loop.T) {
		h.campaign.Create(t, limit)
		h.campaign.Start()
		watch(t)
	})
}

// upTo runs the campaign up to a limit.
func (h *host) upTo(limit int) *host {
	h.t.Helper()
	return h.search(limit, func(*loop.T) {})
}

// await lets the campaign go on until done reports true, and fails the test if that never happens.
func (h *host) await(t *loop.T, done func() bool) {
	if !t.Await(done) {
		t.Check(fmt.Errorf("the campaign is not done after %d runs: %s", len(h.runs), h.summary()))
	}
}

// until runs the campaign until done reports true.
func (h *host) until(done func() bool) *host {
	h.t.Helper()
	return h.search(ample, func(t *loop.T) {
		h.await(t, done)
		t.Stop()
	})
}

// finish runs all histories apart from chains.
func (h *host) finish() *host {
	h.t.Helper()
	return h.until(h.Finished)
}

// novel takes and shrinks the novel histories that are certain.
func (h *host) novel() (all []*generate.NovelHistory) {
	h.t.Helper()
	h.do(h.t.Context(), func(t *loop.T) {
		for novel := h.Novel.Take(); novel != nil; novel = h.Novel.Take() {
			h.Novel.Shrink(t, novel)
			all = append(all, novel)
		}
	})
	return all
}

func (*host) Identify(*action.History) string { return "" }

func (h *host) Load(c loop.Case) func() loop.CaseResult {
	return func() loop.CaseResult {
		r, err := h.Run(*c.History)
		if err != nil {
			return loop.Skipped(err)
		}
		return loop.CaseResult{Result: r}
	}
}

func (h *host) Run(sequence action.History) (*run.Result, error) {
	script := sequence.Script(&h.Target)
	var expect []map[string]any
	if sequence.Interval == 0 {
		expect = (&oracle.Checks{Oracles: true, Only: sequence.Oracle}).Expect(oracle.Timing{})
	}
	text, err := h.variations.YAML("history", script, expect)
	if err = errors.Join(err, history.WriteFile(h.variations.Dir, "history.yaml", text)); err != nil {
		return nil, err
	}
	loaded, err := h.simulator.Load(filepath.Join(h.variations.Dir, "history.yaml"))
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, text)
	}
	options := h.options
	options.Limits = sequence.Limits
	r := sim.Run(h.t, loaded[0], "none", options)
	h.runs = append(h.runs, fakeRun{sequence, fmt.Sprint(script.Sentences, r.Trace.Hash), len(r.Trace.Steps), slices.Contains(r.Failed(), check.HotLoop)})
	if h.onRun != nil {
		h.onRun()
	}
	return r, nil
}

func (h *host) triage(_ *loop.T, v loop.Violation) loop.Disposition {
	f := &failure{Claim: v.Claim, History: *v.Case.History}
	h.failures = append(h.failures, f)
	return loop.Disposition{ID: f.ID, Affects: func(fields ...string) {
		f.Fields, h.repeated = append(f.Fields, fields...), h.repeated+len(fields)
	}}
}

// hasFound reports whether the campaign has found a cause.
func (h *host) hasFound(cause string) bool {
	return slices.ContainsFunc(h.failures, func(f *failure) bool { return f.Cause.Why == cause })
}

func (h *host) summary() string {
	line, details := h.Summary()
	return strings.Join(append([]string{line}, details...), "\n")
}

func (h *host) ids() (all []string) {
	for _, r := range h.runs {
		all = append(all, r.id)
	}
	return all
}

// wantFailures fails the test unless the campaign found exactly the given causes, in any order.
func (h *host) wantFailures(want ...string) {
	h.t.Helper()
	var got, described []string
	for _, f := range h.failures {
		got, described = append(got, f.Cause.Why), append(described, fmt.Sprint(f.History.Script(&h.Target).Sentences))
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		h.t.Fatalf("got the failures %q, want %q; histories: %s", got, want, described)
	}
}

func (h *host) wantSummary(part string) {
	h.t.Helper()
	if got := h.summary(); !strings.Contains(got, part) {
		h.t.Errorf("got the summary %q, want it to contain %q", got, part)
	}
}
