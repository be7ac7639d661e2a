package apiserver

import (
	"maps"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
)

func TestEverySubresourceInDiscoveryHasItsHandlers(t *testing.T) {
	handled := slices.Sorted(maps.Keys(subresourceHandlers))
	if !slices.Equal(handled, catalog.RequestSubresources) {
		t.Errorf("want handlers for %v, found them for %v", catalog.RequestSubresources, handled)
	}
}
