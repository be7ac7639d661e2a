package conformance

import (
	"fmt"
	"strings"
)

// garbageCases returns ownership graphs of ConfigMaps, in which "a" is deleted with each of the
// three propagation policies.
func garbageCases() (all []workload) {
	a, b := member("a", ""), member("b", "")
	const hold = "finalizers: [example.com/held],"
	for _, family := range []workload{
		steps("second-owner", a, b, member("c", "", ownedBy("a", true), ownedBy("b", true))),
		steps("held-and-blocking", a, member("c", hold, ownedBy("a", true))),
		steps("held-and-not-blocking", a, member("c", hold, ownedBy("a", false))),
		steps("grandchild-held", a, member("b", "", ownedBy("a", true)), member("c", hold, ownedBy("b", true))),
		steps("owner-of-unknown-kind", a, member("c", "", ownedBy("a", true), "{apiVersion: nowhere.example/v1, kind: Nothing, name: nothing, uid: NS-nothing}")),
		steps("circle", a, member("b", "", ownedBy("a", true)),
			"{at: ACTED, patch: {kind: ConfigMap, name: NS/a, merge: {metadata: {ownerReferences: ["+ownedBy("b", true)+"]}}}}"),
	} {
		for _, how := range []string{"Background", "Foreground", "Orphan"} {
			all = append(all, steps("garbage-"+family.name+"-"+strings.ToLower(how), family.events,
				"{at: AGAIN, delete: {kind: ConfigMap, name: NS/a, propagation: "+how+"}}"))
		}
	}
	elsewhere := strings.Replace(member("ID", ""), "namespace: NS", "namespace: default", 1)
	return append(all,
		steps("garbage-owner-in-another-namespace", elsewhere, at("ACTED", member("c", "", ownedBy("ID", false)))),
		steps("garbage-owner-named-later", a, "{at: ACTED, patch: {kind: ConfigMap, name: NS/a, merge: {metadata: {ownerReferences: ["+ownedBy("gone", false)+"]}}}}"),
	)
}

func member(name, meta string, owners ...string) string {
	if len(owners) > 0 {
		meta += " ownerReferences: [" + strings.Join(owners, ", ") + "],"
	}
	return fmt.Sprintf("{at: CREATED, apply: {apiVersion: v1, kind: ConfigMap, metadata: {%s namespace: NS, name: %s, uid: NS-%[2]s}}}", meta, name)
}

func ownedBy(name string, blocks bool) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, name: %s, uid: NS-%[1]s, blockOwnerDeletion: %t}", name, blocks)
}
