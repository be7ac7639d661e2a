package realtime

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const (
	clusterRoleKind = "ClusterRole"
	// aggregator is the process, and the field manager, that writes the rules of aggregated roles.
	aggregator = "clusterrole-aggregation-controller"
)

// AggregateRoles fills in the rules of aggregated ClusterRoles, at once and after each later change of a ClusterRole.
// In a cluster, kube-controller-manager does that: even admin, edit and view start empty.
//
// Kubernetes' own controller would race with the operator's first request, and its writes would count as those of
// whichever step came next.
func (a *ServerAPI) AggregateRoles() error {
	err, isDue := a.aggregate(), false
	a.Observe(func(c engine.Change) {
		if c.Ref.Kind != clusterRoleKind || isDue {
			return
		}
		isDue = true
		a.Host.Step(engine.Point{Process: aggregator, Verb: "sync", Kind: clusterRoleKind}, func() engine.Outcome {
			if err := a.aggregate(); err != nil {
				a.Host.Fail(err)
			}
			isDue = false
			return engine.Outcome{Text: engine.OutcomeOK}
		})
	})
	return err
}

// aggregate writes the aggregated roles whose rules are out of date.
func (a *ServerAPI) aggregate() error {
	stored := a.List(clusterRoleKind, "")
	roles := make([]rbacv1.ClusterRole, len(stored))
	for i, o := range stored {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Content(), &roles[i]); err != nil {
			return fmt.Errorf("reading %s: %w", o.Ref(), err)
		}
	}
	for i := range roles {
		role, ref := &roles[i], stored[i].Ref()
		rules := appendRules([]rbacv1.PolicyRule{}, role, roles, map[string]bool{role.Name: true})
		if role.AggregationRule == nil || equality.Semantic.DeepEqual(rules, role.Rules) {
			continue
		}
		body, err := json.Marshal(map[string]any{"apiVersion": rbacv1.SchemeGroupVersion.String(), "kind": clusterRoleKind, "metadata": namesOf(ref), "rules": rules})
		if err == nil {
			_, err = a.exchange(http.MethodPatch, a.Kinds.Path(ref, "")+"?force=true&fieldManager="+aggregator, string(types.ApplyPatchType), body)
		}
		if err != nil {
			return fmt.Errorf("aggregating the rules of %s: %w", ref, err)
		}
	}
	return nil
}

// appendRules appends the rules that a role grants: its own, or those of the roles that it selects.
func appendRules(rules []rbacv1.PolicyRule, role *rbacv1.ClusterRole, all []rbacv1.ClusterRole, seen map[string]bool) []rbacv1.PolicyRule {
	if role.AggregationRule == nil {
		for _, rule := range role.Rules {
			if !slices.ContainsFunc(rules, func(other rbacv1.PolicyRule) bool { return equality.Semantic.DeepEqual(other, rule) }) {
				rules = append(rules, rule)
			}
		}
		return rules
	}
	for _, s := range role.AggregationRule.ClusterRoleSelectors {
		selector, err := metav1.LabelSelectorAsSelector(&s)
		for i := range all {
			if part := &all[i]; err == nil && !seen[part.Name] && selector.Matches(labels.Set(part.Labels)) { // the server has validated the selector
				seen[part.Name] = true
				rules = appendRules(rules, part, all, seen)
			}
		}
	}
	return rules
}
