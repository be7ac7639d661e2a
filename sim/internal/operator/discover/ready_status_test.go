package discover

import (
	"slices"
	"strings"
	"testing"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

func TestStatusEnum(t *testing.T) {
	const status = "properties: {status: {type: object, properties: {stage: {type: string, enum: [created, started]}}}}"
	o := &Operator{CRDs: objects.Parse("", []byte(strings.Replace(crdYAML("Gear", "a.example"), "x-kubernetes-preserve-unknown-fields: true", status, 1)))}
	for field, want := range map[string][]string{"stage": {"created", "started"}, "phase": nil} {
		if got := synthesis.StatusEnum(o.CRDs, apischema.GroupKind{Group: "a.example", Kind: "Gear"}, field); !slices.Equal(got, want) {
			t.Errorf("%s: want %q, got %q", field, want, got)
		}
	}
}
