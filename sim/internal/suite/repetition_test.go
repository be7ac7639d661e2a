package suite

import (
	"encoding/json"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

var begunTests = []wire.Test{
	{Kind: wire.GoTest, Name: "TestUnit"},
	{Kind: wire.GoTest, Name: "TestUnit/part"},
	{Kind: wire.GoTest, Name: "TestSpecs"},
	{Kind: wire.Spec, Name: "other", Place: "a_test.go:5"},
	{Kind: wire.Spec, Name: "first", Place: "b_test.go:5"},
	{Kind: wire.Spec, Name: "second", Place: "b_test.go:15"},
}

func TestNeighboursOfAFailure(t *testing.T) {
	expectEqual(t, "of a spec", namesOf(neighbours(begunTests, begunTests[5:])), []string{"TestSpecs", "first", "second"})
	expectEqual(t, "of a subtest", namesOf(neighbours(begunTests, begunTests[1:2])), []string{"TestUnit", "TestUnit/part"})
}

func TestRepetitionOfAGinkgoProcess(t *testing.T) {
	first := Invocation{Args: Args{"--ginkgo.seed=7", "--ginkgo.parallel.process=2", "--ginkgo.parallel.total=3", "--ginkgo.parallel.host=http://127.0.0.1:1"}}
	again := first.Repetition(&SuiteResult{Begun: begunTests[2:4]})
	expectEqual(t, "arguments", again.Args, Args{"--ginkgo.seed=7"})
	expectEqual(t, "seed", again.processSeed(), first.processSeed())
	expectEqual(t, "tests", again.Plan.Tests, []string{"TestSpecs", "other"})
}

func TestRejectionsThatMayDependOnTheVersion(t *testing.T) {
	s := &server{crds: map[string]time.Duration{"webs.example.com": 0}}
	for _, c := range []struct {
		actor, group, path, detail string
		want                       bool
	}{
		{wire.ActorController, "", "metadata.name", "must be lower case", false},
		{wire.ActorController, "apps", "spec.selector", "field is immutable", false},
		{wire.ActorController, "apps", "spec.volumeClaimTemplates", "needs an access mode", true},
		{wire.ActorController, "example.com", "spec.size", "is too small", false},
		{wire.ActorTest, "example.com", "spec.size", "is too small", true},
	} {
		causes := field.ErrorList{field.Invalid(field.NewPath(c.path), "", c.detail)}
		body, _ := json.Marshal(errors.NewInvalid(schema.GroupKind{Group: c.group}, "one", causes).Status())
		request := &engine.Request{Process: c.actor}
		expectEqual(t, c.actor+" "+c.path, s.mayDependOnVersion(request, &engine.Response{Body: body}), c.want)
		inProtobuf := &engine.Response{Body: []byte("k8s\x00"), JSON: func() []byte { return body }}
		expectEqual(t, c.actor+" "+c.path+" in protobuf", s.mayDependOnVersion(request, inProtobuf), c.want)
	}
}
