package network

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// APIHost is the host name of the API server inside a pod.
const APIHost = "kubernetes.default.svc"

// podNetwork is the network of the program that Main runs, or nil.
var podNetwork *Network

// InstallForInit serves the initialization of a program's packages. Nothing connects to those listeners, because the
// run has a network of its own. The function runs before this package is initialized.
func InstallForInit() {
	n := &Network{listeners: map[string]*Listener{}}
	ListenHook, packetHook, interfacesHook = n.Listen, n.openPacket, podInterfaces
}

// InstallForPod creates the network of a main function, and makes the API server reachable on it.
func InstallForPod(env *agent.Env, pod agent.Pod, certificate tls.Certificate) {
	n := &Network{env: env, pod: pod, certificate: certificate, clients: map[string]*http.Client{}, listeners: map[string]*Listener{}}
	n.account = "system:serviceaccount:" + pod.NamespaceOrDefault() + ":" + cmp.Or(pod.ServiceAccount, "default")
	podNetwork, ListenHook, DialHook, lookupHook, sqlHook = n, n.Listen, n.Dial, n.lookup, n.database
	packetHook, interfacesHook = n.openPacket, podInterfaces
	n.serveAPI(certificate)
}

// InstallForSuite creates the network of a suite. The caller sets ListenHook and DialHook.
func InstallForSuite(env *agent.Env) *Network {
	n := &Network{env: env, clients: map[string]*http.Client{}, listeners: map[string]*Listener{}}
	podNetwork, packetHook, interfacesHook = n, n.openPacket, podInterfaces
	return n
}

// podInterfaces returns the pod's network interfaces and the address of each.
func podInterfaces() ([]net.Interface, []net.Addr) {
	const up = net.FlagUp | net.FlagRunning
	return []net.Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: up | net.FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: up | net.FlagBroadcast | net.FlagMulticast, HardwareAddr: net.HardwareAddr{2, 0, 10, 0, 0, 2}},
	}, []net.Addr{
		&net.IPNet{IP: net.IPv4(127, 0, 0, 1), Mask: net.CIDRMask(8, 32)},
		&net.IPNet{IP: net.IPv4(10, 0, 0, 2), Mask: net.CIDRMask(24, 32)},
	}
}

// ReachesOwnServer reports whether a URL leads to the pod itself, directly or through a Service.
func ReachesOwnServer(u *url.URL) bool {
	return isLocalHost(u.Hostname()) || podNetwork.servicePort(addressOf(u)) != ""
}
