package export

import (
	"fmt"
	"slices"
	"strings"
)

// A script owns its namespaces and the cluster-scoped objects that it has created. It changes nothing that existed
// before it, and deletes only what it owns.

// A ScriptScope says where a script may create objects.
type ScriptScope bool

// The scopes.
const (
	OwnNamespaces ScriptScope = false
	ClusterWide   ScriptScope = true
)

// clusterScoped returns the cluster-scoped objects that the steps write, and those of them that the steps create. The
// others are the operator's children. The plan's own Namespaces do not count.
func (p script) clusterScoped() (written, created []object) {
	for _, s := range slices.Concat(p.steps, p.release) {
		if s.verb == await || s.verb == sleep || s.ref.Namespace != "" || s.kind == "Namespace" && slices.Contains(p.namespaces, s.ref.Name) {
			continue
		}
		if !slices.Contains(written, s.object) {
			written = append(written, s.object)
		}
		if s.verb == create && !slices.Contains(created, s.object) {
			created = append(created, s.object)
		}
	}
	return written, created
}

// uidVariable returns the variable that holds the UID of an object once the script has created it, or "" if the clean-up
// needs none.
func (p script) uidVariable(o object) string {
	if _, created := p.clusterScoped(); slices.Contains(created, o) {
		return fmt.Sprint("uid", slices.Index(created, o)+1)
	}
	return ""
}

// scriptOwnership takes the cluster-scoped objects.
const scriptOwnership = `
uid_of() { k get "$1" --ignore-not-found -o 'jsonpath={.metadata.uid}'; }
# if_own OBJECT UID COMMAND... runs the command, unless the script has not created the object or another has replaced it.
if_own() {
  local uid
  [[ $2 ]] || return 0
  uid=$(uid_of "$1") || return
  [[ $uid != "$2" ]] || "${@:3}"
}
for object in %s; do
  uid=$(uid_of "$object")
  [[ ! $uid ]] || { echo "Expected no $object, found one. The script changes only its own objects: delete that one, or use another cluster."; exit 2; }
done
`

func targetsOf(all []object) string {
	words := make([]string, len(all))
	for i, o := range all {
		words[i] = o.target()
	}
	return strings.Join(words, " ")
}

// writeSetUp writes the checks that nothing of the script exists yet, the clean-up, and the creation of the namespaces.
func (p script) writeSetUp(b *strings.Builder) {
	written, created := p.clusterScoped()
	if len(written) > 0 {
		fmt.Fprintf(b, scriptOwnership, targetsOf(written))
	}
	ifOwn := func(o object) string {
		if variable := p.uidVariable(o); variable != "" {
			return fmt.Sprintf(`if_own %s "$%s" `, o.target(), variable)
		}
		return ""
	}
	b.WriteString("\n")
	for _, o := range created { // the environment may have such a variable
		b.WriteString(p.uidVariable(o) + "=\n")
	}
	b.WriteString("cleanup() {\n")
	for _, s := range p.release {
		fmt.Fprintf(b, "  %s%s 2>/dev/null || true\n", ifOwn(s.object), s.command())
	}
	if len(p.namespaces) > 0 { // first, because a finalizer may keep a cluster-scoped object while others refer to it
		b.WriteString("  k delete namespace \"$@\" --ignore-not-found --timeout=2m || echo \"Not cleaned up: $*\"\n")
	}
	for _, o := range slices.Backward(created) {
		fmt.Fprintf(b, "  %sk delete %s --ignore-not-found --timeout=2m ||\n    echo 'Not cleaned up:' %[2]s\n", ifOwn(o), o.target())
	}
	b.WriteString("}\n")
	for i, name := range p.namespaces { // a namespace that exists already is not the script's to delete
		fmt.Fprintf(b, "k create namespace %s\ntrap 'cleanup %s' EXIT\n", name, strings.Join(p.namespaces[:i+1], " "))
	}
	if len(p.namespaces) == 0 {
		b.WriteString("trap cleanup EXIT\n")
	}
}
