package conformance

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

// A policy is an admission policy, given by its spec. It is bound to the case's namespace and
// matches the ConfigMaps there, of which "b" has more data than "a".

type policy struct {
	name     string
	mutating bool
	spec     string // the policy's spec, without matchConstraints
	binding  string // the binding's spec, without the policy name
}

const deny = `validationActions: [Deny]`

var policies = []policy{
	{name: "message", spec: `validations: [{expression: "size(object.data) < 2", message: one key}]`, binding: deny},
	{name: "no message", spec: `validations: [{expression: "size(object.data) < 2"}]`, binding: deny},
	{name: "message expression", spec: `validations: [{expression: "size(object.data) < 2", reason: Forbidden, messageExpression: "'found ' + string(size(object.data))"}]`, binding: deny},
	{name: "message expression that fails", spec: `validations: [{expression: "size(object.data) < 2", message: plain, messageExpression: "string(object.data.none)"}]`, binding: deny},
	{name: "two failing validations", spec: `validations: [{expression: "size(object.data) < 2", message: first}, {expression: "!has(object.data.b)", message: second}]`, binding: deny},
	{name: "warn", spec: `validations: [{expression: "size(object.data) < 2", message: one key}]`, binding: `validationActions: [Warn]`},
	{name: "audit", spec: `{validations: [{expression: "size(object.data) < 2"}], auditAnnotations: [{key: keys, valueExpression: "string(size(object.data))"}]}`, binding: `validationActions: [Audit]`},
	{name: "variables", spec: `{variables: [{name: keys, expression: "size(object.data)"}, {name: many, expression: "variables.keys > 1"}], validations: [{expression: "!variables.many"}]}`, binding: deny},
	{name: "request and namespace", spec: `validations: [{expression: "request.operation == 'CREATE' && request.name != 'b' && namespaceObject.metadata.name == request.namespace && request.resource.resource == 'configmaps'"}]`, binding: deny},
	{name: "old object", spec: `validations: [{expression: "oldObject == null || size(oldObject.data) == size(object.data)", message: as many keys}]`, binding: deny},
	{name: "match conditions", spec: `{matchConditions: [{name: b, expression: "object.metadata.name == 'b'"}], validations: [{expression: "false"}]}`, binding: deny},
	{name: "match condition that fails", spec: `{matchConditions: [{name: b, expression: "object.data.b == '1'"}], validations: [{expression: "true"}]}`, binding: deny},
	{name: "error", spec: `validations: [{expression: "object.data.b == '2'"}]`, binding: deny},
	{name: "error that is ignored", spec: `{failurePolicy: Ignore, validations: [{expression: "object.data.b == '2'"}]}`, binding: deny},
	{name: "authorizer", spec: `validations: [{expression: "authorizer.group('').resource('pods').check('create').allowed()"}]`, binding: deny},
	{name: "params", spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: "size(object.data) <= int(params.data.most)"}]}`,
		binding: `{validationActions: [Deny], paramRef: {name: limits, parameterNotFoundAction: Deny}}`},
	{name: "params by labels", spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: "size(object.data) <= int(params.data.most)"}]}`,
		binding: `{validationActions: [Deny], paramRef: {selector: {matchLabels: {limits: "yes"}}, parameterNotFoundAction: Deny}}`},
	{name: "missing params, deny", spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: "false"}]}`,
		binding: `{validationActions: [Deny], paramRef: {name: none, parameterNotFoundAction: Deny}}`},
	{name: "missing params, allow", spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: "false"}]}`,
		binding: `{validationActions: [Deny], paramRef: {name: none, parameterNotFoundAction: Allow}}`},
	{name: "params of an unknown kind", spec: `{paramKind: {apiVersion: example.com/v1, kind: Nothing}, validations: [{expression: "true"}]}`,
		binding: `{validationActions: [Deny], paramRef: {name: none, parameterNotFoundAction: Allow}}`},

	{name: "apply configuration", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"by": "policy"}}}'}}]}`},
	{name: "JSON patch", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/metadata/annotations", value: {"keys": string(size(request.name))}}]'}}]}`},
	{name: "JSON patch whose test fails", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "test", path: "/metadata/name", value: "b"}, JSONPatch{op: "add", path: "/metadata/annotations", value: {"is": "b"}}]'}}]}`},
	{name: "JSON patch of a missing path", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/none/there", value: "1"}]'}}]}`},
	{name: "mutation that fails", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"b": object.data.b}}}'}}]}`},
	{name: "mutation that fails and is ignored", mutating: true, spec: `{failurePolicy: Ignore, reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"b": object.data.b}}}'}}]}`},
	{name: "unknown field", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{spec: Object.spec{none: 1}}'}}]}`},
	{name: "mutation with missing params", mutating: true, spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: params.data}}'}}]}`,
		binding: `{paramRef: {name: none, parameterNotFoundAction: Deny}}`},
	{name: "mutation with params and variables", mutating: true, spec: `{paramKind: {apiVersion: v1, kind: ConfigMap}, variables: [{name: most, expression: params.data.most}], matchConditions: [{name: b, expression: "request.name == 'b'"}],
  reinvocationPolicy: IfNeeded, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"most": variables.most}}}'}}]}`,
		binding: `{paramRef: {name: limits, parameterNotFoundAction: Deny}}`},
}

// invalidPolicies are policies that the server rejects.
var invalidPolicies = []policy{
	{name: "undeclared", spec: `validations: [{expression: "objekt.a == 1"}]`},
	{name: "types", spec: `validations: [{expression: "1 + 'a' == 2"}]`},
	{name: "not a boolean", spec: `validations: [{expression: "'a'"}]`},
	{name: "syntax", spec: `{variables: [{name: v, expression: "a +"}], validations: [{expression: "true"}]}`},
	{name: "params without a kind", spec: `validations: [{expression: "params.a == 1"}]`},
	{name: "type of a patch", mutating: true, spec: `{reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: '"a"'}}]}`},
}

var admissionCases = func() (all []testCase) {
	for _, p := range policies {
		all = append(all, testCase{name: "admission: " + p.name + " (" + p.kind() + ")", run: p.run})
	}
	return append(all, testCase{name: "admission: mistakes", run: func(t *caseRun) {
		for i, m := range invalidPolicies {
			o := t.object("%s", m.text())
			o.SetName(t.named(string(rune('a' + i))))
			_, _ = t.resourceOf(o).Create(t.ctx, o, createOptions)
		}
	}})
}()

func (p *policy) kind() string {
	if p.mutating {
		return "MutatingAdmissionPolicy"
	}
	return "ValidatingAdmissionPolicy"
}

// text returns the policy as YAML. Its spec may be a flow mapping or a list of bare fields.
func (p *policy) text() string {
	return "apiVersion: admissionregistration.k8s.io/v1\nkind: " + p.kind() + "\nmetadata: {name: NS}\nspec:" + indented(p.spec)
}

func indented(spec string) string {
	if strings.HasPrefix(spec, "{") {
		return " " + spec
	}
	return "\n  " + spec
}

// enforce creates a policy and its binding, and waits until they take effect. A real server loads
// new policies after a delay, all at once.
func (t *caseRun) enforce(p policy) {
	t.tb.Helper()
	marker := policy{name: "marker", mutating: p.mutating, spec: `validations: [{expression: "object.metadata.name != 'probe'"}]`, binding: deny}
	if p.mutating {
		marker.spec = `{reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: 'object.metadata.name == "probe" ? [JSONPatch{op: "add", path: "/nothing/there", value: "1"}] : []'}}]}`
		marker.binding = ""
	}
	for i, made := range []policy{p, marker} {
		o := t.object("%s", made.text())
		o.SetName(t.named(string(rune('a' + i))))
		o.Object["spec"].(map[string]any)["matchConstraints"] = map[string]any{
			"namespaceSelector": map[string]any{"matchLabels": map[string]any{"kubernetes.io/metadata.name": t.ns}},
			"resourceRules": []any{map[string]any{"apiGroups": []any{""}, "apiVersions": []any{"v1"},
				"operations": []any{"CREATE", "UPDATE"}, "resources": []any{"configmaps"}}}}
		need(t.resourceOf(o).Create(t.ctx, o, createOptions))(t)
		text := "apiVersion: admissionregistration.k8s.io/v1\nkind: " + made.kind() + "Binding\nmetadata: {name: " + o.GetName() + "}\nspec:"
		if made.binding == "" {
			made.binding = "{}"
		}
		b := t.object("%s", text+indented(made.binding))
		b.Object["spec"].(map[string]any)["policyName"] = o.GetName()
		need(t.resourceOf(b).Create(t.ctx, b, createOptions))(t)
	}
	probe := t.object(`{apiVersion: v1, kind: ConfigMap, metadata: {name: probe}, data: {a: "1"}}`)
	for { // poll until the policy takes effect and denies the probe ConfigMap
		_, err := t.configMaps().Create(t.ctx, probe, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		if err != nil && (strings.Contains(err.Error(), t.named("a")) || strings.Contains(err.Error(), t.named("b"))) {
			return
		}
		if t.ctx.Err() != nil {
			t.tb.Fatalf("%s: the policies are not enforced: %v", t.server.name, err)
		}
		time.Sleep(50 * time.Millisecond) // there is no event to wait for
	}
}

func (p policy) run(t *caseRun) {
	t.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: limits, labels: {limits: "yes"}}, data: {most: "1"}}`)
	t.enforce(p)
	t.rec.reset()
	config := rest.CopyConfig(t.config)
	config.WarningHandler = warnings{t}
	maps := need(dynamic.NewForConfig(config))(t).Resource(corev1.SchemeGroupVersion.WithResource("configmaps")).Namespace(t.ns)
	_, _ = maps.Create(t.ctx, t.object(`{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: "1"}}`), createOptions)
	_, _ = maps.Create(t.ctx, t.object(`{apiVersion: v1, kind: ConfigMap, metadata: {name: b}, data: {a: "1", b: "2"}}`), createOptions)
	_, _ = maps.Patch(t.ctx, "a", types.MergePatchType, []byte(`{"data":{"b":"2"}}`), patchOptions)
	_, _ = maps.Patch(t.ctx, "limits", types.MergePatchType, []byte(`{"metadata":{"labels":{"c":"1"}}}`), patchOptions)
	_ = maps.Delete(t.ctx, "a", metav1.DeleteOptions{})
}

// warnings records the warnings that a client receives in the transcript.
type warnings struct{ *caseRun }

func (w warnings) HandleWarningHeader(_ int, _, text string) { w.note("warning", text) }
