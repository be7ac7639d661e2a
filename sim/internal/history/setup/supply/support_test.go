package supply

import (
	"maps"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const (
	operator = discover.ProgramName
	// created is the time at which the user creates the Shop.
	created = 30 * time.Second
	// codeFile is the file of the operator's code.
	codeFile = "cmd/main.go"
)

const (
	subresource = "subresources: {status: {}}, "
	anyContent  = "schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}"
	taskSchema  = `schema: {openAPIV3Schema: {type: object, properties: {
    spec: {type: object, properties: {
      image: {type: string}, mode: {type: string}, comment: {type: string}, paused: {type: boolean}, retries: {type: integer},
      zone: {type: string, description: This field is immutable.},
      queueRef: {type: object, properties: {alias: {type: string}, name: {type: string}, region: {type: string}}}}},
    status: {type: object, properties: {
      observedGeneration: {type: integer}, phase: {type: string, enum: [Pending, Ready, Lost]},
      conditions: {type: array, items: {type: object, properties: {type: {type: string}, status: {type: string}}}}}}}}}`
)

// customKinds holds the version of each CRD. A Memo is a Task without the status subresource, and a Blob has any content.
var customKinds = map[string]string{"Shop": anyContent, "Task": subresource + taskSchema, "Memo": taskSchema, "Blob": subresource + anyContent}

func crdText(kind, version string) string {
	return strings.NewReplacer("PLURAL", strings.ToLower(kind)+"s", "KIND", kind, "VERSION", version).Replace(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: PLURAL.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: PLURAL, kind: KIND}
  versions: [{name: v1, served: true, storage: true, VERSION}]
`)
}

// programOf returns a program whose main function, which is its first block, has the given statements.
func programOf(statements string) string {
	return "package main\n\nfunc main() {\n" + statements + "\n}\n"
}

// surroundingsOf returns the surroundings of a Shop in a repository with a program and some further files. The Shop names the
// Secret login, and selects the label tier=batch.
func surroundingsOf(t *testing.T, program string, further map[string]string) *Vicinity {
	t.Helper()
	files := map[string]string{
		codeFile:                   program,
		"config/samples/shop.yaml": "{apiVersion: example.com/v1, kind: Shop, metadata: {name: shop}, spec: {title: shop, account: login, selector: {tier: batch}}}",
	}
	for kind, version := range customKinds {
		files["config/crd/"+kind+".yaml"] = crdText(kind, version)
	}
	maps.Copy(files, further)
	o, err := discover.Find(testfiles.New(t, files), discover.Options{Main: "cmd", Kinds: []string{"Shop"}})
	if err != nil {
		t.Fatal(err)
	}
	code := coverage.Load([]coverage.SourceFile{{Name: codeFile, Path: codeFile, Package: "op/cmd", Text: []byte(program)}})
	c := &Catalogue{Operator: o, Corpus: values.Collect(o), Code: func() *coverage.Codebase { return code }}
	return c.Around(&o.Samples[0], &action.Target{Manifest: o.Samples[0].Manifest(), Created: created})
}

// manifestOf returns an object in the default namespace, or a Node. fields are in YAML's flow style.
func manifestOf(t *testing.T, kind, name, fields string) map[string]any {
	t.Helper()
	manifest := statetest.Decode(t, fields)
	manifest["apiVersion"], manifest["kind"] = "v1", kind
	if kind == "Deployment" {
		manifest["apiVersion"] = "apps/v1"
	} else if customKinds[kind] != "" {
		manifest["apiVersion"] = "example.com/v1"
	}
	return delta.Apply(manifest,
		delta.FieldChange{Path: delta.PathOf("metadata", "name"), Value: name},
		delta.FieldChange{Path: delta.PathOf("metadata", "namespace"), Value: "default", Remove: kind == "Node"})
}

// A recording is a run that a test writes down step by step.
type recording struct {
	*run.Result
	now time.Duration
}

// newRecording returns a run in which nothing has happened.
func newRecording() *recording { return &recording{Result: &run.Result{Trace: &engine.Trace{}}} }

// begin lets the user create the objects of a script, and then the Shop.
func (r *recording) begin(script *action.Script) *recording {
	r.write(engine.User, script.Accompanying()...)
	r.now = created
	r.write(engine.User, script.Initial)
	return r
}

// scriptWith returns the script that creates the Shop after some objects.
func scriptWith(s *Vicinity, manifests ...map[string]any) *action.Script {
	var h action.History
	for _, manifest := range manifests {
		h = h.With(action.SuppliedObject{Manifest: manifest})
	}
	return h.Script(s.target)
}

func (r *recording) add(step engine.Step) {
	step.At = r.now
	r.Trace.Steps = append(r.Trace.Steps, step)
}

func refOf(manifest map[string]any) engine.Ref {
	return engine.ParseKey(jsonobj.KindOf(manifest), jsonobj.KeyOf(manifest))
}

func (r *recording) write(process string, manifests ...map[string]any) {
	for _, manifest := range manifests {
		r.add(engine.Step{Point: engine.Point{Process: process}, Changes: []engine.Change{{Ref: refOf(manifest), After: statetest.Revision(manifest)}}})
	}
}

func (r *recording) remove(process string, manifest map[string]any) {
	r.add(engine.Step{Point: engine.Point{Process: process}, Changes: []engine.Change{{Ref: refOf(manifest)}}})
}

// miss adds the operator's get of an object that does not exist.
func (r *recording) miss(kind, key string) {
	r.add(engine.Step{Point: engine.Point{Process: operator, Verb: "get", Kind: kind, Object: key}, Outcome: "404 Not Found"})
}

// list adds the operator's list of all namespaces, with a label selector.
func (r *recording) list(kind, selector string) {
	r.add(engine.Step{Point: engine.Point{Process: operator, Verb: "list", Kind: kind}, Query: url.Values{"labelSelector": {selector}}.Encode()})
}

// inform adds the list of one of the operator's informers.
func (r *recording) inform(kind string) {
	r.add(engine.Step{Point: engine.Point{Process: operator, Verb: "list", Kind: kind}, Query: "resourceVersion=0"})
}

// readCache adds a read from controller-runtime's cache.
func (r *recording) readCache(read protocol.CacheRead) {
	r.CacheReads, r.Reads = append(r.CacheReads, read), append(r.Reads, protocol.Read{Source: "cache", Cache: read, Found: read.Found})
}

func wantEqual[V any](t *testing.T, want, got V) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
