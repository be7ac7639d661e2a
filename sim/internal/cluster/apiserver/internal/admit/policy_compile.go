package admit

import (
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/cel/environment"
)

// Admission policies are compiled with Kubernetes' own compiler. An invalid expression is reported
// when the policy is evaluated.

// A policyCompiler compiles the expressions of one policy, which share the policy's variables.
type policyCompiler struct {
	*cel.CompositedCompiler
	cel.OptionalVariableDeclarations
}

func newPolicyCompiler(params *admissionv1.ParamKind, variables []admissionv1.Variable) (policyCompiler, error) {
	compiler, err := cel.NewCompositedCompiler(environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()))
	p := policyCompiler{compiler, cel.OptionalVariableDeclarations{HasParams: params != nil, HasAuthorizer: true}}
	for i := range variables {
		if err == nil {
			p.CompileAndStoreVariable(&validating.Variable{Name: variables[i].Name, Expression: variables[i].Expression}, p.OptionalVariableDeclarations, environment.StoredExpressions)
		}
	}
	return p, err
}

func compileConditions[T any](p policyCompiler, of []T, expression func(*T) cel.ExpressionAccessor) cel.ConditionEvaluator {
	all := make([]cel.ExpressionAccessor, len(of))
	for i := range of {
		all[i] = expression(&of[i])
	}
	return p.CompileCondition(all, p.OptionalVariableDeclarations, environment.StoredExpressions)
}

func (p policyCompiler) matcher(name string, when []admissionv1.MatchCondition, failure *admissionv1.FailurePolicyType) matchconditions.Matcher {
	if len(when) == 0 {
		return nil
	}
	evaluator := compileConditions(p, when, func(c *admissionv1.MatchCondition) cel.ExpressionAccessor {
		return (*matchconditions.MatchCondition)(c)
	})
	return matchconditions.NewMatcher(evaluator, failure, "policy", "validate", name)
}

func compileValidating(policy *validating.Policy) validating.Validator {
	spec := &policy.Spec
	p, err := newPolicyCompiler(spec.ParamKind, spec.Variables)
	if err != nil {
		return validating.NewValidator(nil, nil, nil, nil, spec.FailurePolicy, err)
	}
	checks := compileConditions(p, spec.Validations, func(v *admissionv1.Validation) cel.ExpressionAccessor {
		return &validating.ValidationCondition{Expression: v.Expression, Message: v.Message, Reason: v.Reason}
	})
	notes := compileConditions(p, spec.AuditAnnotations, func(a *admissionv1.AuditAnnotation) cel.ExpressionAccessor {
		return &validating.AuditAnnotationCondition{Key: a.Key, ValueExpression: a.ValueExpression}
	})
	matcher := p.matcher(policy.Name, spec.MatchConditions, spec.FailurePolicy)
	p.HasAuthorizer = false // message expressions cannot use the authorizer
	messages := compileConditions(p, spec.Validations, func(v *admissionv1.Validation) cel.ExpressionAccessor {
		if v.MessageExpression == "" {
			return nil
		}
		return &validating.MessageExpressionCondition{MessageExpression: v.MessageExpression}
	})
	return validating.NewValidator(checks, matcher, notes, messages, spec.FailurePolicy, nil)
}

func compileMutating(policy *mutating.Policy) mutating.PolicyEvaluator {
	spec := &policy.Spec
	p, err := newPolicyCompiler(spec.ParamKind, spec.Variables)
	if err != nil {
		return mutating.PolicyEvaluator{Error: err}
	}
	made := mutating.PolicyEvaluator{CompositedCompiler: p.CompositedCompiler, Matcher: p.matcher(policy.Name, spec.MatchConditions, spec.FailurePolicy)}
	p.HasPatchTypes = true
	evaluator := func(expression cel.ExpressionAccessor) cel.MutatingEvaluator {
		return p.CompileMutatingEvaluator(expression, p.OptionalVariableDeclarations, environment.StoredExpressions)
	}
	for _, m := range spec.Mutations {
		if m.JSONPatch != nil {
			made.Mutators = append(made.Mutators, patch.NewJSONPatcher(evaluator(&patch.JSONPatchCondition{Expression: m.JSONPatch.Expression})))
		} else if m.ApplyConfiguration != nil {
			made.Mutators = append(made.Mutators, patch.NewApplyConfigurationPatcher(evaluator(&patch.ApplyConfigurationCondition{Expression: m.ApplyConfiguration.Expression})))
		}
	}
	return made
}
