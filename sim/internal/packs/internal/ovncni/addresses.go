package ovncni

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/ipam"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// The CNI server reads the pod's annotations 20 times, and sleeps for a second after each attempt.
const (
	pollInterval = time.Second
	addTimeout   = 20 * time.Second
)

// annotatedAddresses finds the addresses of a pod in the annotations that the controller writes.
type annotatedAddresses struct{ api fakekit.API }

// AddressesOf implements ipam.AddressSource. A pod waits for all of its interfaces, but reports only the addresses of
// the primary one.
func (a annotatedAddresses) AddressesOf(revision engine.Revision) ([]string, *ipam.AddressWait) {
	pod := fakekit.ReadPod(revision)
	nics, err := nicsOf(a.api, pod)
	if err != nil {
		return nil, &ipam.AddressWait{Log: []string{fmt.Sprintf("pod %s: %v", pod.Key(), err)}}
	}
	var primary []string
	for _, n := range nics {
		if log := n.failureLog(); log != nil {
			return nil, &ipam.AddressWait{Interval: pollInterval, Timeout: addTimeout, Log: log}
		}
		if n.name == primaryNIC {
			primary = n.addresses()
		}
	}
	return primary, nil
}

// A nic is an interface of a pod whose address comes from Kube-OVN.
type nic struct {
	pod      *fakekit.Pod
	name     string
	provider string
}

// failureLog returns what the CNI server logs if the pod stays as it is, or nil if the interface can be set up.
func (n nic) failureLog() []string {
	switch {
	case n.hasOnlyMAC():
		return nil
	case len(n.addresses()) == 0:
		return noAddressLog(n.pod.Key(), n.provider)
	case n.needsRoute() && n.annotation(n.provider, "routed") != "true":
		return noRouteLog(n.pod.Key(), n.provider)
	}
	return nil
}

func (n nic) annotation(provider, key string) string {
	return fakekit.String(n.pod.Content(), "metadata", "annotations", provider+".kubernetes.io/"+key)
}

// allocation returns a value that the controller has allocated. If a pod has several interfaces on one network, the
// annotations have the interface's name after the provider.
func (n nic) allocation(key string) string {
	return cmp.Or(n.annotation(n.provider+"."+n.name, key), n.annotation(n.provider, key))
}

// addresses returns the IPv4 address before the IPv6 address. It returns nil if the annotation is missing or invalid.
func (n nic) addresses() (all []string) {
	for text := range strings.SplitSeq(n.allocation("ip_address"), ",") {
		ip, err := netip.ParseAddr(text)
		switch {
		case err != nil:
			return nil
		case ip.Is4():
			all = slices.Insert(all, 0, ip.String())
		default:
			all = append(all, ip.String())
		}
	}
	return all
}

// hasOnlyMAC reports whether the interface is on a subnet without a CIDR, which leaves addresses to a DHCP server.
func (n nic) hasOnlyMAC() bool {
	hasMAC := n.allocation("allocated") == "true" && n.allocation("mac_address") != ""
	return hasMAC && n.allocation("ip_address") == "" && n.allocation("cidr") == ""
}

// needsRoute reports whether the interface is a port of OVN that has the pod's default route.
func (n nic) needsRoute() bool {
	parts := strings.Split(n.provider, ".")
	isOVNAttachment := len(parts) == 3 && parts[2] == defaultProvider
	if n.provider != defaultProvider && !isOVNAttachment {
		return false
	}
	switch n.annotation(n.provider, "default_route") {
	case "true":
		return true
	case "false":
		return false
	}
	return n.name == primaryNIC
}

// Bug reports quote the following lines, so reproduce needs the wording of the real server.
const logAdvice = ", please see kube-ovn-controller logs to find errors"

func noAddressLog(pod, provider string) []string {
	subject := fmt.Sprintf("pod %s provider %s", pod, provider)
	return []string{"wait address for " + subject, "no address allocated to " + subject + logAdvice}
}

func noRouteLog(pod, provider string) []string {
	subject := fmt.Sprintf("pod %s provider %s", pod, provider)
	return []string{"wait route ready for " + subject, "route is not ready for " + subject + logAdvice}
}
