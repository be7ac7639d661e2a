package run

import (
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// The errors come from apimachinery, so that an upgrade which rewords them fails here.
func TestMissingKind(t *testing.T) {
	for _, want := range []schema.GroupVersionKind{{Group: "shop.example", Version: "v1beta1", Kind: "Widget"}, {Version: "v1", Kind: "Gadget"}} {
		text := (&meta.NoKindMatchError{GroupKind: want.GroupKind(), SearchedVersions: []string{want.Version}}).Error()
		for _, line := range []string{text, "failed error=" + strconv.Quote(text)} {
			if got, ok := MissingKind(line); !ok || got != want {
				t.Errorf("MissingKind(%q) = %v, %v; want %v", line, got, ok, want)
			}
		}
	}
	if got, ok := MissingKind(`widgets "a" not found`); ok {
		t.Errorf("got %v from an unrelated line", got)
	}
}

func TestMissingGroup(t *testing.T) {
	line := (&meta.NoResourceMatchError{PartialResource: schema.GroupVersionResource{Group: "shop.example", Version: "v1"}}).Error()
	if got, ok := MissingGroup(line); !ok || got != "shop.example" {
		t.Errorf("MissingGroup(%q) = %q, %v", line, got, ok)
	}
}

func TestUnsyncedType(t *testing.T) {
	const line = "failed to wait for shop caches to sync kind source: *v1.Widget: timed out"
	if got, ok := UnsyncedType(line); !ok || got != "Widget" {
		t.Errorf("UnsyncedType(%q) = %q, %v", line, got, ok)
	}
}
