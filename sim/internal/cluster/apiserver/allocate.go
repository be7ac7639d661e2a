package apiserver

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// allocated returns the cluster IPs and node ports in use by all Services except one. The service ranges
// of a bare server come first.
func (s *Server) allocated(res *catalog.KindVersion, except engine.Ref) (taken []string) {
	if res.Rules.Code().Allocate == nil {
		return nil
	}
	if s.bare != nil {
		taken = append(taken, s.bare.ServiceRanges...)
	}
	for _, o := range s.store(res).Objects {
		if o.Ref() == except {
			continue
		}
		spec := jsonmap.Child(o.Content(), "spec")
		addresses, _ := spec["clusterIPs"].([]any)
		for _, address := range addresses {
			if address != "None" {
				taken = append(taken, fmt.Sprint(address))
			}
		}
		ports, _ := spec["ports"].([]any)
		for _, port := range append(ports[:len(ports):len(ports)], spec) {
			for _, key := range []string{"nodePort", "healthCheckNodePort"} {
				if n, ok := jsonmap.Integer(port.(map[string]any), key); ok {
					taken = append(taken, fmt.Sprint(n))
				}
			}
		}
	}
	return taken
}
