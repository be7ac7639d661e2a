package admit

import (
	"context"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/utils/lru"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// validatePolicies evaluates the ValidatingAdmissionPolicies for a write.
func (r *review) validatePolicies() error {
	hooks := policyHooks(r.Admitter, "ValidatingAdmissionPolicy", validating.NewValidatingAdmissionPolicyAccessor,
		validating.NewValidatingAdmissionPolicyBindingAccessor, compileValidating)
	if len(hooks) == 0 {
		return nil
	}
	return validating.NewDispatcher(r.Authorizer(), generic.NewPolicyMatcher(r.matcher)).Dispatch(r.ctx, r, r.kinds(), hooks)
}

// applyPolicies applies the MutatingAdmissionPolicies to a write.
func (r *review) applyPolicies() error {
	hooks := policyHooks(r.Admitter, "MutatingAdmissionPolicy", mutating.NewMutatingAdmissionPolicyAccessor,
		mutating.NewMutatingAdmissionPolicyBindingAccessor, compileMutating)
	if len(hooks) == 0 {
		return nil
	}
	return mutating.NewDispatcher(r.Authorizer(), r.matcher, r.kinds()).Dispatch(r.ctx, r, r.kinds(), hooks)
}

func (r *review) kinds() admissionKinds { return admissionKinds{Admitter: r.Admitter} }

// Run implements patch.TypeConverterManager.
func (admissionKinds) Run(context.Context) {}

// policyHooks returns the policies of a kind that have a binding, sorted by name.
func policyHooks[P, B runtime.Object, E any](c *Admitter, kind string, policyOf func(P) generic.PolicyAccessor, bindingOf func(B) generic.BindingAccessor,
	compile func(P) E) (hooks []generic.PolicyHook[P, B, E]) {
	bindings := map[string][]B{}
	for _, binding := range objectstore.TypedObjects(c, kind+"Binding") {
		to := bindingOf(binding.(B)).GetPolicyName().Name
		bindings[to] = append(bindings[to], binding.(B))
	}
	if len(bindings) == 0 || c.Flags().Disabled(kind) {
		return nil
	}
	for o, typed := range objectstore.TypedObjects(c, kind) {
		policy := typed.(P)
		of := policyOf(policy)
		if len(bindings[of.GetName()]) == 0 {
			continue
		}
		hook := generic.PolicyHook[P, B, E]{Policy: policy, Bindings: bindings[of.GetName()], Evaluator: compileCached(o, policy, compile)}
		if by := of.GetParamKind(); by != nil {
			hook.ParamInformer, hook.ParamScope, hook.ConfigurationError = c.paramInformerFor(by)
		}
		hooks = append(hooks, hook)
	}
	return hooks
}

// evaluators caches compiled policies and webhooks across all runs of the process, because
// compiling can take longer than a run.
var evaluators = lru.New(1024)

// compileCached compiles a policy or webhook configuration. The cache key is the object's content
// without run-specific metadata (its State), so all runs share the result.
func compileCached[P runtime.Object, E any](o *objectstore.Object, of P, compile func(P) E) E {
	if known, ok := evaluators.Get(o.State()); ok {
		return known.(E)
	}
	made := compile(of)
	evaluators.Add(o.State(), made)
	return made
}

// paramInformerFor returns the informer and the scope of a policy's paramKind.
func (c *Admitter) paramInformerFor(by *admissionv1.ParamKind) (paramInformer, meta.RESTScope, error) {
	gvk := schema.FromAPIVersionAndKind(by.APIVersion, by.Kind)
	res := c.Catalog().ByType[gvk]
	switch {
	case res == nil:
		return paramInformer{}, nil, fmt.Errorf("failed to find resource referenced by paramKind: '%v'", gvk)
	case res.Namespaced:
		return paramInformer{chain: c, res: res}, meta.RESTScopeNamespace, nil
	}
	return paramInformer{chain: c, res: res}, meta.RESTScopeRoot, nil
}
