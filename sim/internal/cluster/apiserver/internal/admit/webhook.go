package admit

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	registration "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/webhook"
	webhookerrors "k8s.io/apiserver/pkg/admission/plugin/webhook/errors"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/apiserver/pkg/cel/environment"
	webhookutil "k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/apiserver/pkg/warning"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/webhookclient"
)

// A hook is one webhook of a configuration.
type hook struct{ webhook.WebhookAccessor }

// GetMatchResources implements matching.MatchCriteria.
func (h hook) GetMatchResources() registration.MatchResources {
	m := registration.MatchResources{MatchPolicy: h.GetMatchPolicy()}
	for _, rule := range h.GetRules() {
		m.ResourceRules = append(m.ResourceRules, registration.NamedRuleWithOperations{RuleWithOperations: rule})
	}
	return m
}

// mayConcern reports whether a rule names the resource. It ignores the group, because some kinds
// are served in several.
func (h hook) mayConcern(plural string) bool {
	return slices.ContainsFunc(h.GetRules(), func(rule registration.RuleWithOperations) bool {
		return slices.ContainsFunc(rule.Resources, func(resource string) bool {
			name, _, _ := strings.Cut(resource, "/")
			return name == "*" || name == plural
		})
	})
}

// compileWebhooks wraps each webhook in Kubernetes' accessor, which compiles selectors and match
// conditions on first use.
func compileWebhooks(configuration runtime.Object) (hooks []hook) {
	switch c := configuration.(type) {
	case *registration.MutatingWebhookConfiguration:
		for i := range c.Webhooks {
			hooks = append(hooks, hook{webhook.NewMutatingWebhookAccessor(fmt.Sprint(c.Name, "/", i), c.Name, &c.Webhooks[i])})
		}
	case *registration.ValidatingWebhookConfiguration:
		for i := range c.Webhooks {
			hooks = append(hooks, hook{webhook.NewValidatingWebhookAccessor(fmt.Sprint(c.Name, "/", i), c.Name, &c.Webhooks[i])})
		}
	}
	return hooks
}

// webhookPlugins has the admission plugin that calls the webhooks of each kind of configuration.
var webhookPlugins = map[string]string{
	"MutatingWebhookConfiguration":   "MutatingAdmissionWebhook",
	"ValidatingWebhookConfiguration": "ValidatingAdmissionWebhook",
}

// callWebhooks calls the matching webhooks of all configurations of a kind in order, and stops at
// the first rejection.
func (r *review) callWebhooks(kind string) error {
	if r.Flags().Disabled(webhookPlugins[kind]) {
		return nil
	}
	for o, configuration := range objectstore.TypedObjects(r, kind) {
		for _, h := range compileCached(o, configuration, compileWebhooks) {
			if err := r.callWebhook(h); err != nil {
				return err
			}
		}
	}
	return nil
}

// needsReinvocation reports whether a webhook has reinvocationPolicy IfNeeded and the object
// changed after it was called.
func (r *review) needsReinvocation(h hook) bool {
	changes, asked := r.changesSeen[h.GetUID()]
	w, _ := h.GetMutatingWebhook()
	return asked && changes < r.changes && w.ReinvocationPolicy != nil && *w.ReinvocationPolicy == registration.IfNeededReinvocationPolicy
}

func (r *review) callWebhook(h hook) error {
	matches, resource, kind, err := r.matcher.Matches(r, r.kinds(), h)
	if err != nil || !matches || r.GetReinvocationContext().IsReinvoke() && !r.needsReinvocation(h) {
		return err
	}
	seen, err := admission.NewVersionedAttributes(r, kind, r.kinds())
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	if len(h.GetMatchConditions()) > 0 {
		of := h.GetCompiledMatcher(cel.NewConditionCompiler(environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())))
		result := of.Match(r.ctx, seen, nil, r.Authorizer())
		if result.Error != nil {
			return apierrors.NewForbidden(r.GetResource().GroupResource(), r.GetName(), result.Error)
		}
		if !result.Matches {
			return nil
		}
	}
	if effects := h.GetSideEffects(); r.IsDryRun() && (effects == nil || *effects != registration.SideEffectClassNone && *effects != registration.SideEffectClassNoneOnDryRun) {
		return webhookerrors.NewDryRunUnsupportedErr(h.GetName())
	}
	answer, err := r.sendReview(h, seen, &generic.WebhookInvocation{Webhook: h, Resource: resource, Subresource: r.GetSubresource(), Kind: kind})
	switch {
	case errors.Is(err, webhookclient.ErrUnserved):
		return nil
	case err != nil && h.GetFailurePolicy() != nil && *h.GetFailurePolicy() == registration.Ignore:
		return nil
	case err != nil:
		return apierrors.NewInternalError(&webhookutil.ErrCallingWebhook{WebhookName: h.GetName(), Reason: err})
	}
	for _, text := range answer.Warnings {
		warning.AddWarning(r.ctx, "", text)
	}
	if !answer.Allowed {
		return webhookerrors.ToStatusErr(h.GetName(), answer.Result)
	}
	err = r.patch(h, seen, answer.Patch)
	r.changesSeen[h.GetUID()] = r.changes
	return err
}
