package virthandler

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// infoSourceDomain marks the status of an interface that the domain has.
const infoSourceDomain = "domain"

// annotationAddress asks the network for an address. Deckhouse sets it, and expects the guest to have that address.
const annotationAddress = "cni.cilium.io/ipAddress"

// reportInterfaces lists the interfaces of a domain that has just started on a node (kubevirt.md#interfaces). It keeps
// what others have reported about them, such as the name of the pod's interface.
func reportInterfaces(vmi map[string]any) {
	known := map[string]map[string]any{}
	for _, status := range fakekit.Items(vmi, "status", "interfaces") {
		known[fakekit.String(status, "name")] = status
	}
	var statuses []any
	for _, wanted := range fakekit.Items(vmi, "spec", "domain", "devices", "interfaces") {
		if wanted["state"] == "absent" {
			continue
		}
		name := fakekit.String(wanted, "name")
		status := interfaceStatus(wanted, known[name])
		if address := requestedAddress(vmi, name); address != "" {
			status["ipAddress"] = address
			status["ipAddresses"] = []any{address}
		}
		statuses = append(statuses, status)
	}
	if len(statuses) > 0 {
		fakekit.Set(vmi, statuses, "status", "interfaces")
	}
}

// requestedAddress returns the address that a VMI asks for on a network, or "". Only the pod network has one.
func requestedAddress(vmi map[string]any, name string) string {
	for _, network := range fakekit.Items(vmi, "spec", "networks") {
		if network["name"] == name && network["pod"] != nil {
			return fakekit.String(vmi, "metadata", "annotations", annotationAddress)
		}
	}
	return ""
}

func interfaceStatus(wanted, known map[string]any) map[string]any {
	status := map[string]any{"name": wanted["name"], "infoSource": infoSourceDomain}
	maps.Copy(status, known)
	if sources := fakekit.String(status, "infoSource"); !slices.Contains(strings.Split(sources, ", "), infoSourceDomain) {
		status["infoSource"] = infoSourceDomain + ", " + sources
	}
	if address, chosen := wanted["macAddress"]; chosen {
		status["mac"] = address
	}
	return status
}
