package environment

import (
	"encoding/json"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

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
		if got := s.mayDependOnVersion(request, &engine.Response{Body: body}); got != c.want {
			t.Errorf("%s %s: expected %v, found %v", c.actor, c.path, c.want, got)
		}
		inProtobuf := &engine.Response{Body: []byte("k8s\x00"), JSON: func() []byte { return body }}
		if got := s.mayDependOnVersion(request, inProtobuf); got != c.want {
			t.Errorf("%s %s in protobuf: expected %v, found %v", c.actor, c.path, c.want, got)
		}
	}
}
