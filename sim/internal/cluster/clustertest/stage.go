// Package clustertest is the test harness for fakes: an engine without processes, an API server, and helpers that load
// objects and read the trace. Only tests import it, and it imports no fake.
package clustertest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Start is the virtual wall-clock time at which every run starts.
var Start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// A Change is one write that the API server has committed.
type Change = engine.Change

// A Stage is the test fixture for one run: a simulation engine and an API server.
type Stage struct {
	T      testing.TB
	API    *apiserver.Server
	Engine *engine.Engine
}

type clock struct{ engine *engine.Engine }

func (c *clock) Elapsed() time.Duration { return c.engine.Elapsed() }
func (c *clock) Wall() time.Time        { return c.engine.Wall() }

// New returns an empty Stage that serves the built-in kinds and the given ones. schedule lists
// faults, which can delay individual steps of the run.
func New(t testing.TB, kinds []apiserver.Resource, schedule ...engine.Fault) *Stage {
	c := &clock{}
	s := &Stage{T: t}
	s.API = apiserver.New(apiserver.Options{
		Clock: c, Seed: 1,
		Resources: append(apiserver.Builtin(), kinds...),
	})
	s.Engine = engine.New(engine.Config{Seed: 1, Start: Start, Server: s.API, Schedule: schedule})
	c.engine = s.Engine
	s.API.Observe(s.Engine.Committed)
	return s
}

// Host returns the Host on which to start fakes.
func (s *Stage) Host() fakekit.Host { return fakekit.Host{Gate: s.Engine, API: s.API} }

// Load stores the objects of YAML documents with Server.Load, which keeps their status and
// metadata.
func (s *Stage) Load(documents string) {
	s.T.Helper()
	for _, doc := range strings.Split(documents, "\n---\n") {
		if strings.TrimSpace(doc) == "" {
			continue
		}
		if _, err := s.API.Load(Content(s.T, doc)); err != nil {
			s.T.Fatalf("loading an object: %v\n%s", err, doc)
		}
	}
}

// parsed caches decoded documents, so that benchmarks do not measure the YAML parser.
var parsed sync.Map

// Content decodes one YAML document into the form that the API server stores.
func Content(t testing.TB, doc string) map[string]any {
	t.Helper()
	if c, ok := parsed.Load(doc); ok {
		return runtime.DeepCopyJSON(c.(map[string]any))
	}
	text, err := yaml.YAMLToJSON([]byte(doc))
	if err != nil {
		t.Fatalf("the test object is not valid YAML: %v\n%s", err, doc)
	}
	var content map[string]any
	if err := json.Unmarshal(text, &content); err != nil { // decodes integers as int64
		t.Fatalf("the test object is not a mapping: %v\n%s", err, doc)
	}
	parsed.Store(doc, runtime.DeepCopyJSON(content))
	return content
}

// At schedules f as a timeline step at the given time of the run.
func (s *Stage) At(at time.Duration, name string, f func()) {
	p := engine.Point{Process: "timeline", Verb: engine.VerbDo, Detail: name}
	s.Engine.After(p, at-s.Engine.Elapsed(), func() engine.Outcome {
		f()
		return engine.Outcome{Text: fakekit.OK}
	})
}

// Object returns an object's current content, or nil if it does not exist. key is "namespace/name"
// or "name".
func (s *Stage) Object(kind, key string) map[string]any {
	o, err := s.API.Get(engine.ParseKey(kind, key))
	if err != nil {
		return nil
	}
	return o.Content()
}

// Patch applies YAML as a merge patch to an object or its subresource.
func (s *Stage) Patch(kind, key, subresource, doc string) {
	s.T.Helper()
	content := Content(s.T, doc)
	write := fakekit.New(s.Host(), "timeline").PatchMerge(engine.ParseKey(kind, key), content, subresource)
	if _, err := write.Do(); err != nil {
		s.T.Fatalf("patch of %s %s: %v", kind, key, err)
	}
}

// Delete deletes an object, which must exist.
func (s *Stage) Delete(kind, key string) {
	s.T.Helper()
	write := fakekit.New(s.Host(), "timeline").Delete(engine.ParseKey(kind, key), "", nil)
	if _, err := write.Do(); err != nil {
		s.T.Fatalf("delete of %s %s: %v", kind, key, err)
	}
}

// Watch records each value of an object's field with its time, as in "13ms Pending". A deleted
// object or unset field is recorded as "-".
func (s *Stage) Watch(kind, key string, path ...string) *[]string {
	values, last := &[]string{}, "-"
	s.API.Observe(func(c engine.Change) {
		if c.Ref.Kind != kind || c.Ref.Key() != key {
			return
		}
		value := "-"
		if c.After != nil {
			if v := fakekit.Field(c.After.Content(), path...); v != nil {
				value = fmt.Sprint(v)
			}
		}
		if value != last {
			last = value
			*values = append(*values, s.Engine.Elapsed().String()+" "+value)
		}
	})
	return values
}

// Steps returns the executed steps whose text contains all parts. Each has its time and, if it
// failed, its outcome.
func (s *Stage) Steps(parts ...string) []string {
	return s.steps(func(engine.Point) bool { return true }, parts)
}

// Deeds is like Steps, but omits the steps that deliver watch events.
func (s *Stage) Deeds(parts ...string) []string {
	return s.steps(func(p engine.Point) bool { return p.Verb != engine.VerbDeliver }, parts)
}

func (s *Stage) steps(wanted func(engine.Point) bool, parts []string) []string {
	var out []string
	for _, step := range s.Engine.Trace().Steps {
		line := step.At.String() + " " + step.Point.String()
		if step.Outcome != fakekit.OK && step.Outcome != engine.OutcomeDelivered {
			line += " => " + step.Outcome
		}
		if wanted(step.Point) && !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
			out = append(out, line)
		}
	}
	return out
}
