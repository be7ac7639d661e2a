package history

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

func TestAddedStorageClassKeepsTheDefault(t *testing.T) {
	var own objects.RepositoryObject
	own.SetKind("StorageClass")
	own.SetName("fast")
	added, none := []map[string]any{own.Object}, func() []objects.RepositoryObject { return nil }
	if got := displacedDefaults(added, none); len(got) != 1 || jsonobj.KeyOf(got[0]) != "standard" {
		t.Errorf("got %v, want the default StorageClass", got)
	}
	if got := displacedDefaults(nil, none); len(got) > 0 {
		t.Errorf("got %v for a history that adds nothing, want nothing", got)
	}
	if got := displacedDefaults(added, func() []objects.RepositoryObject { return []objects.RepositoryObject{own} }); len(got) > 0 {
		t.Errorf("got %v for an installation with its own class, want nothing", got)
	}
}
