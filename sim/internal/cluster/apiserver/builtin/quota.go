package builtin

import (
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
)

// Quota returns the ResourceQuota evaluator of a resource, or nil if quotas do not count it.
func Quota(gr schema.GroupResource) quota.Evaluator {
	if gr.Resource == "events" {
		return nil
	}
	if e := evaluators().Get(gr); e != nil {
		return e
	}
	return generic.NewObjectCountEvaluator(gr, nil, "")
}

var evaluators = sync.OnceValue(func() quota.Registry {
	all, err := core.NewEvaluators(nil, nil, func(r schema.GroupVersionResource) bool {
		return r.Resource != "resourceclaims" // the quota evaluator for ResourceClaims needs informers
	})
	if err != nil {
		panic("builtin: " + err.Error())
	}
	return generic.NewRegistry(all)
})
