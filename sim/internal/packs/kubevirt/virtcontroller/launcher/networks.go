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

// An attachment is one item of annotationNetworks.
type attachment struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	MAC       string `json:"mac,omitempty"`
	Interface string `json:"interface"`
}

// addNetworks asks for the VMI's Multus networks. The name of an interface depends only on the name of its network,
// so it is the same in the source and the target pod of a migration.
func (t *Template) addNetworks() {
	var attachments []attachment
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
			attachments = append(attachments, attachment{
				Name: name, Namespace: namespace, MAC: t.macOf(fakekit.String(network, "name")), Interface: "pod" + digest[:11],
			})
		}
	}
	if len(attachments) > 0 {
		text, _ := json.Marshal(attachments) // strings can always be encoded
		t.Annotations[annotationNetworks] = string(text)
	}
}

// macOf returns the MAC address that the VMI sets for its interface in a network, or "".
func (t *Template) macOf(network string) string {
	for _, device := range fakekit.Items(t.vmi.Content(), "spec", "domain", "devices", "interfaces") {
		if device["name"] == network {
			return fakekit.String(device, "macAddress")
		}
	}
	return ""
}
