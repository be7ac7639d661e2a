package launcher

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// The annotations by which a pod asks Multus for networks.
const (
	annotationNetworks       = "k8s.v1.cni.cncf.io/networks"
	annotationDefaultNetwork = "v1.multus-cni.io/default-network"
)

// addNetworks asks for the VMI's Multus networks. The name of an interface depends only on the name of its network,
// so it is the same in the source and the target pod of a migration.
func (t *Template) addNetworks() {
	var attachments []map[string]string
	for _, network := range fakekit.Items(t.vmi.Content(), "spec", "networks") {
		switch definition := fakekit.String(network, "multus", "networkName"); {
		case definition == "":
		case fakekit.Field(network, "multus", "default") == true:
			t.Annotations[annotationDefaultNetwork] = definition
		default:
			namespace, name, qualified := strings.Cut(definition, "/")
			if !qualified {
				namespace, name = t.vmi.Ref.Namespace, definition
			}
			digest := fmt.Sprintf("%x", sha256.Sum256([]byte(fakekit.String(network, "name"))))
			attachments = append(attachments, map[string]string{"name": name, "namespace": namespace, "interface": "pod" + digest[:11]})
		}
	}
	if len(attachments) > 0 {
		text, _ := json.Marshal(attachments) // strings can always be encoded
		t.Annotations[annotationNetworks] = string(text)
	}
}
