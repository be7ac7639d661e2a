package export

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// Only a bound claim may grow, and only if its class allows that. The simulated class does, but envtest binds no claim,
// and the default class of kind allows no expansion. No fix would pass there.

// awaitBinding waits for the binding of the claim whose size is expected, if the claim is bound before an action. Only
// an expansion can then give the claim that size.
func (p *planner) awaitBinding(then state.Snapshot) {
	bound := probe{object: p.want.object, path: "{.status.phase}", value: "Bound"}
	if bound.kind == "PersistentVolumeClaim" && p.difference.Field == "spec.resources.requests.storage" && bound.accepts(bound.in(then.Content(bound.origin))) {
		p.await(bound)
		p.needsExpansion = true
	}
}

// expansionGuard returns the commands that end the script without a verdict if the claim cannot grow.
func (p script) expansionGuard() string {
	return fmt.Sprintf(`class=$(k -n %s get %s --ignore-not-found -o 'jsonpath={.spec.storageClassName}')
[[ ! $class ]] || TIMEOUT=0 holds 0 '' "storageclasses.storage.k8s.io/$class" '{.allowVolumeExpansion}' = true ||
  { echo 'No fix can make the claim grow: use a cluster whose StorageClass allows expansion'; exit 2; }
`, shellWord(p.want.ref.Namespace), p.want.target())
}
