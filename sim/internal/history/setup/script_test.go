package setup

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// gearSource is the code of the scripted operator. Every run executes all of it.
const gearSource = `package main

var required = []string{"bucket", "endpoint"}

func check(secret *Secret) bool {
	for _, key := range required {
		_ = secret.Data[key]
	}
	return secret.Labels["gears.example/managed"] == "yes"
}

func main() {}
`

// newGearRepository returns a repository with the kinds Gear and Belt, a sample of each, and further files.
func newGearRepository(t *testing.T, more map[string]string) string {
	files := map[string]string{
		"go.mod": "module gears\n", "main.go": gearSource,
		"config/samples/gear.yaml": gear("{secretRef: {name: storage}}"),
		"config/samples/belt.yaml": "{apiVersion: gears.example/v1, kind: Belt, metadata: {name: belt}, spec: {length: 1}}",
	}
	for _, kind := range []string{"Gear", "Belt"} {
		plural := strings.ToLower(kind) + "s"
		files["config/crd/"+plural+".yaml"] = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ` + plural + `.gears.example},
  spec: {group: gears.example, scope: Namespaced, names: {kind: ` + kind + `, plural: ` + plural + `},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`
	}
	for name, text := range more {
		files[name] = text
	}
	return testfiles.New(t, files)
}

func gear(spec string) string {
	return "{apiVersion: gears.example/v1, kind: Gear, metadata: {name: one}, spec: " + spec + "}"
}

// A scene is what the scripted operator sees in one run.
type scene struct {
	sample *discover.Sample
	// gets are the objects that the operator has asked for.
	gets []engine.Ref
	// creates are the objects that the operator has created.
	creates []objects.RepositoryObject
}

// get returns an object that comes with the sample, or nil.
func (s *scene) get(kind, name string) *objects.RepositoryObject {
	ref := engine.Ref{Kind: kind, Namespace: "default", Name: name}
	s.gets = append(s.gets, ref)
	return s.find(ref)
}

func (s *scene) find(ref engine.Ref) *objects.RepositoryObject {
	for _, o := range s.sample.Accompanying() {
		if o.Ref() == ref {
			return &o
		}
	}
	return nil
}

// A verdict is what happens to a Gear. With the zero value, it becomes ready.
type verdict struct{ invalid, rejection, problem string }

// A scriptedOperator synthesizes the runs of an operator. A Belt always becomes ready.
type scriptedOperator struct {
	script func(*scene) verdict
	probes atomic.Int32
}

func (op *scriptedOperator) worldOf(sc *history.Scenario) loop.World {
	sample := *sc.Sample
	s, v := &scene{sample: &sample}, verdict{}
	if sample.GetKind() == "Gear" {
		v = op.script(s)
	}
	return loop.FixedWorld(func(loop.Case) loop.CaseResult {
		op.probes.Add(1)
		if v.invalid != "" {
			return loop.Skipped(errors.New(v.invalid))
		}
		return loop.CaseResult{Result: s.result(v)}
	})
}

func (s *scene) result(v verdict) *run.Result {
	r := &run.Result{Status: run.Judged, Trace: &engine.Trace{}}
	add := func(process, verb string, ref engine.Ref, outcome string, content map[string]any) {
		step := engine.Step{Point: engine.Point{Process: process, Verb: verb, Kind: ref.Kind, Object: ref.Key()}, Outcome: outcome}
		if content != nil {
			step.Changes = []engine.Change{{Ref: ref, After: statetest.Revision(content)}}
		}
		r.Trace.Steps = append(r.Trace.Steps, step)
	}
	add(discover.ProgramName, "list", engine.Ref{Kind: s.sample.GetKind()}, "200", nil)
	for _, o := range s.sample.Accompanying() {
		add(engine.User, "create", o.Ref(), "201", o.Manifest())
	}
	for _, ref := range s.gets {
		add(discover.ProgramName, "get", ref, map[bool]string{true: "200", false: "404 NotFound"}[s.find(ref) != nil], nil)
	}
	for i := range 10 {
		r.Blocks = append(r.Blocks, source.FirstBlockID("main.go", []byte(gearSource))+uint64(i))
	}
	if v.rejection != "" {
		r.Checks = []check.Result{{Name: check.TimelineHappens, Message: v.rejection}}
		return r
	}
	add(engine.User, "create", s.sample.Ref(), "201", s.sample.Manifest())
	for _, o := range s.creates {
		add(discover.ProgramName, "create", o.Ref(), "201", o.Object)
	}
	reconciled := s.sample.Manifest()
	reconciled["status"] = map[string]any{"conditions": []any{
		map[string]any{"type": "Ready", "status": map[bool]string{true: "True", false: "False"}[v.problem == ""], "message": v.problem},
	}}
	add(discover.ProgramName, "update", s.sample.Ref(), "200", reconciled)
	return r
}

// A preparation is the outcome of choosing all samples of a repository.
type preparation struct {
	*Chooser
	gear   *discover.Sample
	probes int
	out    *strings.Builder
}

// prepareGears chooses the samples of a repository with a scripted operator. storing is OperatorUnderTest.Storing.
func prepareGears(t *testing.T, dir string, jobs int, storing bool, script func(*scene) verdict) preparation {
	t.Helper()
	p := preparation{out: &strings.Builder{}}
	log, scope := &render.Log{OnNotice: func(n render.Notice) { p.out.WriteString(n.String()) }}, stop.NewScope(t.Context())
	subject := &OperatorUnderTest{Log: log, Scope: scope, Storing: storing}
	if err := subject.Find(dir, ""); err != nil {
		t.Fatal(err)
	}
	subject.code = coverage.Load([]coverage.SourceFile{{Name: "main.go", Path: "main.go", Package: "gears", Text: []byte(gearSource)}})
	subject.packages = []string{subject.SourceTree().Package}
	guesses, operator := &Guesses{Log: log, Subject: subject}, &scriptedOperator{script: script}
	scratch := &RunFolder{Scope: scope, Subject: subject, Dir: t.TempDir()}
	p.Chooser = &Chooser{
		Log: log, Scope: scope, Subject: subject, Guesses: guesses,
		Repairer:    &Repairer{Log: log, Subject: subject, Guesses: guesses},
		Loader:      &Loader{Log: log, Scope: scope, Subject: subject, Scratch: scratch, Runner: &CaseSettings{}, scripted: operator.worldOf},
		Permissions: &Permissions{Log: log, Subject: subject},
	}
	p.Restore()
	err := (&loop.Loop{Jobs: jobs}).Do(t.Context(), func(task *loop.T) {
		for i := range subject.Operator.Samples {
			sample := &subject.Operator.Samples[i]
			if _, err := p.ChooseSample(task, sample); !task.Check(err) {
				return
			}
			if sample.GetKind() == "Gear" {
				p.gear = sample
			} else if !p.Attempts[sample].Healthy() {
				t.Errorf("want a healthy Belt whatever happens to the Gear, got %+v", p.Attempts[sample].Score)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	p.probes = int(operator.probes.Load())
	return p
}

// says fails the test unless the notices have all the texts.
func (p preparation) says(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(p.out.String(), text) {
			t.Errorf("want %q in\n%s", text, p.out)
		}
	}
}

// needsStorage is an operator whose webhook requires keys and a URL in a Secret, and rejects a route and a Belt with
// the Gear's name.
func needsStorage(s *scene) verdict {
	var reasons []string
	if spec, _ := s.sample.RepositoryObject.Object["spec"].(map[string]any); spec["route"] != nil {
		reasons = append(reasons, "routes are turned off")
	}
	if s.get("Belt", "one") != nil {
		reasons = append(reasons, "a Belt has the same name")
	}
	secret := s.get("Secret", "storage")
	if secret == nil {
		return verdict{rejection: strings.Join(reasons, ", "), problem: "the storage is unknown"}
	}
	for _, key := range []string{"bucket", "endpoint"} {
		if value := secret.Data()[key]; value == "" {
			reasons = append(reasons, "storage lacks the field "+key)
		} else if key == "endpoint" && !strings.Contains(value, "://") {
			reasons = append(reasons, "endpoint must be a URL")
		}
	}
	return verdict{rejection: strings.Join(reasons, ", ")}
}
