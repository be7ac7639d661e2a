package environment

import (
	"encoding/json"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// mayDependOnVersion reports whether another version of Kubernetes might not have rejected an object as invalid, or might
// have told a test so in other words. Every version rejects an invalid name or label, the change of an immutable field, and
// what the schema of a CRD forbids.
func (s *server) mayDependOnVersion(r *engine.Request, rejection *engine.Response) bool {
	body := rejection.Body
	if rejection.JSON != nil { // most clients ask for built-in kinds in protobuf
		body = rejection.JSON()
	}
	var status metav1.Status
	err := json.Unmarshal(body, &status)
	if err != nil || status.Details == nil {
		return false
	}
	if s.isCustomGroup(status.Details.Group) && r.Process != wire.ActorTest {
		return false
	}
	isUniversal := func(c metav1.StatusCause) bool {
		isImmutable := strings.HasSuffix(c.Message, validation.FieldImmutableErrorMsg) // such a cause has no type of its own
		isImmutableForController := isImmutable && r.Process != wire.ActorTest         // a test may depend on the wording
		return strings.HasPrefix(c.Field, "metadata.") || isImmutableForController
	}
	return len(status.Details.Causes) > 0 && !slices.ContainsFunc(status.Details.Causes, isUniversal)
}

func (s *server) isCustomGroup(group string) bool {
	for name := range s.crds {
		if _, ofCRD, _ := strings.Cut(name, "."); ofCRD == group {
			return true
		}
	}
	return false
}
