package replies

import (
	"cmp"
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// An expression is a part of a reply that an application computes, in CEL. It may use the variables pod and peers.
type expression string

// template returns a value of a builder with its expressions in ${...}, and with any other ${ escaped.
func template(value any) any {
	switch v := value.(type) {
	case expression:
		return "${" + string(v) + "}"
	case string:
		return strings.ReplaceAll(v, "${", "$${")
	case map[string]any:
		for key := range v {
			v[key] = template(v[key])
		}
	}
	return value
}

// firstPod is the pod with the role that only one may have. Which pod that is depends only on the pods that run, and
// not on their history. Two runs that end with the same pods therefore end with the same leader.
const firstPod = "peers[0]"

// ifFirst returns one value if the pod in a variable is the first, and otherwise another.
func ifFirst(pod string, first, others any) expression {
	return expression(fmt.Sprintf("%s == %s ? %s : %s", pod+".metadata.name", firstPod+".metadata.name", literal(first), literal(others)))
}

// literal returns a value of a builder in CEL.
func literal(value any) string {
	var parts []string
	switch v := value.(type) {
	case string:
		quoted := strconv.Quote(v)
		return "'" + strings.ReplaceAll(quoted[1:len(quoted)-1], "'", `\'`) + "'"
	case []any:
		for _, item := range v {
			parts = append(parts, literal(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, literal(key)+": "+literal(v[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprint(value)
}

// A role is a field that has one value in the reply of the first pod, and another in the replies of the others.
type role struct {
	field         string
	first, others any
}

// A variant is one way in which the replies of the pods may differ. In all variants, the lists and the numbers that the
// code takes for members come from the running pods.
type variant struct {
	role role // zero if all pods have the same role
	// self is the field in which a pod names itself. Other fields that name a pod name the first, as "leader" does.
	self string
}

// A survey collects the variants that the fields of a reply allow.
type survey struct {
	roles  []role
	naming []string // the fields that name a pod
}

// maxVariants limits the variants of one reply, and maxRoleValues the values of a role that they try.
const (
	maxVariants   = 6
	maxRoleValues = 2
)

// variants returns the most likely variant, and then those that differ from it in one respect.
func (s *survey) variants() []variant {
	var likely role
	if i := slices.IndexFunc(s.roles, func(r role) bool { _, isText := r.first.(string); return isText }); i >= 0 {
		likely = s.roles[i]
	}
	all := []variant{{role: likely}}
	for _, field := range s.naming {
		all = append(all, variant{likely, field})
	}
	for _, r := range append([]role{{}}, s.roles...) {
		all = append(all, variant{role: r})
	}
	return all
}

// podReplies returns the variants of a reply that depend on the pods. build makes the reply with a builder.
func podReplies(from string, build func(*podBuilder) any) (all []Reply) {
	var found survey
	build(&podBuilder{survey: &found, pod: "pod"})
	for _, v := range found.variants() {
		b := &podBuilder{survey: &survey{}, variant: v, pod: "pod"}
		if value := build(b); b.depends {
			all = append(all, Reply{Answer: template(value), From: from, PerPod: true})
		}
	}
	all = distinct(all)
	return all[:min(len(all), maxVariants)]
}

// A podBuilder makes the values of a variant that depend on the pods.
type podBuilder struct {
	variant variant
	survey  *survey
	// pod is the variable with the pod that a value describes: the pod that replies, or an item of a list of members.
	pod string
	// depends reports that the builder has made an expression.
	depends bool
}

const memberVariable = "p"

// scalar returns the expression for a field, or "" if the field has the value fixed in every pod. constants are those of
// the field's type.
func (b *podBuilder) scalar(field string, fixed any, u usage, constants []string) (e expression) {
	defer func() { b.depends = b.depends || e != "" }()
	switch fixed := fixed.(type) {
	case int:
		if slices.ContainsFunc(u.operands, isCount) {
			return "size(peers)"
		}
	case bool:
		if u.read && fixed && !state.IsReadyFlag(field) {
			b.survey.roles = append(b.survey.roles, role{field, true, false}, role{field, false, true})
		}
	case string:
		if path := podField(u.operands); path != "" && len(constants) == 0 {
			return b.identity(field, path)
		}
		if b.pod == memberVariable && len(u.texts) == 0 && len(constants) == 0 && fixed == anyText { // members have distinct names
			return b.identity(field, nameField)
		}
		b.survey.roles = append(b.survey.roles, rolesOf(field, u.texts, constants)...)
	}
	if r := b.variant.role; r.field == field && r.first != nil {
		return ifFirst(b.pod, r.first, r.others)
	}
	return ""
}

// identity returns the name or the address of the pod that a field names.
func (b *podBuilder) identity(field, path string) expression {
	if b.pod == memberVariable || b.variant.self == field {
		return expression(b.pod + path)
	}
	b.survey.naming = append(b.survey.naming, field)
	return expression(firstPod + path)
}

// members returns a list with an item for each running pod, or nil if the items do not depend on a pod.
func (b *podBuilder) members(u usage, item func() any) any {
	if !u.read || b.pod == memberVariable {
		return nil
	}
	b.pod = memberVariable
	value := item()
	b.pod = "pod"
	if _, isNumber := value.(int); value == nil || isNumber {
		return nil
	}
	b.depends = true
	return expression("peers.map(" + memberVariable + ", " + literal(value) + ")")
}

// rolesOf pairs the values of a field. The code must tell the first pod from the others, so the first pod has a value
// that the code compares the field with. The others have any other value, by preference one that the code accepts.
func rolesOf(field string, compared []comparison, constants []string) (all []role) {
	var wanted, rejected []string
	for _, c := range compared {
		switch {
		case len(constants) > 0 && !slices.Contains(constants, c.text): // a field of another type has the same name
		case isGoodWord(c.text): // the field tells health, and no role
			return nil
		case c.wanted:
			wanted = append(wanted, c.text)
		default:
			rejected = append(rejected, c.text)
		}
	}
	accepted := slices.DeleteFunc(slices.Concat(constants, wanted), func(text string) bool { return slices.Contains(rejected, text) })
	for _, first := range leading(slices.Concat(wanted, rejected), "") {
		for _, others := range leading(slices.Concat(accepted, rejected, []string{otherText}), first) {
			all = append(all, role{field, first, others})
		}
	}
	return all
}

// otherText is the role of the other pods if the source names only that of the first.
const otherText = "other"

// leading returns the first distinct texts of a list, without one of them and without those that name a problem.
func leading(texts []string, except string) (all []string) {
	for _, text := range texts {
		if text != except && !state.NamesProblem(text) && !slices.Contains(all, text) && len(all) < maxRoleValues {
			all = append(all, text)
		}
	}
	return all
}

// The fields by which code identifies a pod.
const (
	nameField    = ".metadata.name"
	addressField = ".status.podIP"
)

// podField returns the field of a pod that one of the operands holds, such as pod.Name or podIP, or "".
func podField(operands []ast.Expr) (path string) {
	for _, e := range operands {
		switch name := source.ValueName(e); {
		case strings.HasSuffix(name, "IP"):
			path = cmp.Or(path, addressField)
		case strings.HasSuffix(strings.ToLower(name), "name"):
			path = cmp.Or(path, nameField)
		}
	}
	return path
}

// isCount reports whether an operand has the length of a list, or a number of replicas.
func isCount(e ast.Expr) bool {
	return slices.ContainsFunc(source.Nodes[*ast.Ident](e), func(name *ast.Ident) bool {
		return name.Name == "len" || strings.HasSuffix(strings.ToLower(name.Name), "replicas")
	})
}
