package packs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncheckout"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncni"
)

const (
	allocatedByOVN = "ovn.kubernetes.io/ip_address: 10.16.0.2, "
	routedByOVN    = `ovn.kubernetes.io/routed: "true", `
	readyInOVN     = allocatedByOVN + routedByOVN
)

// startCNI runs the kubelet and the CNI servers with the pod default/web. The other arguments are YAML fields of the pod.
func startCNI(t *testing.T, annotations, spec, status string) *clustertest.Stage {
	t.Helper()
	s := clustertest.New(t, []apiserver.Resource{
		{Group: "kubeovn.io", Version: "v1", Plural: "ips", Kind: "IP", Internal: true},
		{Group: "k8s.cni.cncf.io", Version: "v1", Plural: "definitions", Kind: "NetworkAttachmentDefinition", Namespaced: true, Internal: true},
	})
	for _, network := range []struct{ name, config string }{
		{"side", `{"type": "kube-ovn", "provider": "side.default.ovn"}`},
		{"vlan", `{"plugins": [{"type": "ipvlan", "ipam": {"type": "kube-ovn", "provider": "vlan.default"}}]}`},
		{"foreign", `{"type": "bridge", "ipam": {"type": "dhcp"}}`},
		{"broken", `{`},
	} {
		s.Load(fmt.Sprintf("{apiVersion: k8s.cni.cncf.io/v1, kind: NetworkAttachmentDefinition, metadata: {namespace: default, name: %s}, spec: {config: %q}}",
			network.name, network.config))
	}
	s.Load(fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web, annotations: {%s}},
  spec: {nodeName: node-a, containers: [{name: web, image: web}], %s}, status: {%s}}`, annotations, spec, status))
	fakes := []fakekit.Definition{kubelet.Fake, ovncni.Fake}
	if _, err := cluster.New(s.Host(), fakes, cluster.Names(fakes), nil); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCNIAddresses(t *testing.T) {
	const (
		networks = readyInOVN + "k8s.v1.cni.cncf.io/networks: "
		primary  = "v1.multus-cni.io/default-network: "
		side     = ", side.default.ovn.kubernetes.io/"
		twice    = networks + `'[{"name": "side", "interface": "a"}, {"name": "side", "interface": "b"}]', side.default.ovn.a.kubernetes.io/ip_address: 10.77.0.2`
	)
	for _, c := range []struct {
		name, annotations, spec, status string
		want                            string // empty if the pod must not run
	}{
		{name: "no address"},
		{name: "no route", annotations: allocatedByOVN},
		{name: "an address and a route", annotations: readyInOVN, want: "10.16.0.2"},
		{name: "no default route", annotations: allocatedByOVN + `ovn.kubernetes.io/default_route: "false"`, want: "10.16.0.2"},
		{name: "an invalid address", annotations: routedByOVN + "ovn.kubernetes.io/ip_address: 10.16.0.256"},
		{name: "dual stack", annotations: routedByOVN + "ovn.kubernetes.io/ip_address: 'fd00::2,10.16.0.2'", want: "10.16.0.2 fd00::2"},
		{name: "the host's network", spec: "hostNetwork: true", want: "10.244.0.1"},
		{name: "running without an address", annotations: readyInOVN, status: "phase: Running", want: "10.16.0.2"},
		{name: "running with an address", annotations: readyInOVN, status: "phase: Running, podIP: 10.9.0.1, podIPs: [{ip: 10.9.0.1}]", want: "10.9.0.1"},
		{name: "an attachment without an address", annotations: networks + "side"},
		{name: "an attachment", annotations: networks + "'foreign, default/side@a'" + side + "ip_address: 10.77.0.2", want: "10.16.0.2"},
		{name: "an attachment without its route", annotations: networks + "side" + side + "ip_address: 10.77.0.2" + side + "default_route: 'true'"},
		{name: "only a MAC address", annotations: networks + "side" + side + "allocated: 'true'" + side + "mac_address: '02:00:00:00:00:01'", want: "10.16.0.2"},
		{name: "one of two interfaces", annotations: twice},
		{name: "both interfaces", annotations: twice + ", side.default.ovn.b.kubernetes.io/ip_address: 10.77.0.3", want: "10.16.0.2"},
		{name: "only IPAM needs no route", annotations: primary + "vlan, vlan.default.kubernetes.io/ip_address: 10.88.0.2", want: "10.88.0.2"},
		{name: "another primary plug-in", annotations: primary + "foreign", want: "10.244.0.1"},
		{name: "a missing definition", annotations: networks + "other/foreign"},
		{name: "an invalid definition", annotations: networks + "broken"},
		{name: "an invalid list", annotations: networks + "'['"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startCNI(t, c.annotations, c.spec, c.status)
			s.Engine.Advance(time.Minute)
			status := fakekit.Map(s.Object("Pod", "default/web"), "status")
			var ips []string
			for _, item := range fakekit.Items(status, "podIPs") {
				ips = append(ips, fakekit.String(item, "ip"))
			}
			first, _, _ := strings.Cut(c.want, " ")
			runs := status["phase"] == "Running"
			if strings.Join(ips, " ") != c.want || fakekit.String(status, "podIP") != first || runs != (c.want != "") {
				t.Errorf("want the addresses %q, got the status %v", c.want, status)
			}
		})
	}
}

func TestCNIPollsForAddresses(t *testing.T) {
	const timer = " kubelet: timer Pod default/web "
	retried := []string{"20.002s" + timer + "CNI ADD found no address after 20s #1", "30.002s" + timer + "sandbox retry after 10s #1", "32.002s" + timer + "containers started #1"}
	for annotated, want := range map[time.Duration][]string{
		1500 * time.Millisecond:  {"2.002s" + timer + "CNI ADD address poll #1", "4.002s" + timer + "containers started #1"},
		19500 * time.Millisecond: retried, // the last poll is at 19 s
		25 * time.Second:         retried,
	} {
		for range 2 {
			s := startCNI(t, "", "", "")
			s.At(annotated, "annotate", func() { s.Patch("Pod", "default/web", "", "metadata: {annotations: {"+readyInOVN+"}}") })
			s.Engine.Advance(time.Minute)
			if diff := cmp.Diff(want, s.Deeds("kubelet: timer")); diff != "" {
				t.Errorf("annotated at %s (-want +got):\n%s", annotated, diff)
			}
		}
	}
}

func TestCNIStopsWaitingForADeletedPod(t *testing.T) {
	s := startCNI(t, "", "", "")
	s.At(time.Second, "delete", func() { s.Delete("Pod", "default/web") })
	s.Engine.Advance(time.Minute)
	if pod := s.Object("Pod", "default/web"); pod != nil {
		t.Errorf("want the pod gone, got %v", pod)
	}
	if timers := s.Deeds("kubelet: timer"); len(timers) > 0 {
		t.Errorf("want no timer, got %v", timers)
	}
}

func TestCNIRunsBesideEveryKubeletOfACheckout(t *testing.T) {
	for _, sc := range ovncheckout.Profile().Scenarios() {
		var file struct{ Given struct{ Fakes any } }
		if err := yaml.Unmarshal(sc.Text, &file); err != nil {
			t.Fatal(err)
		}
		fakes, _ := file.Given.Fakes.([]any) // otherwise it is missing, or "cluster", which has both
		if slices.Contains(fakes, any(kubelet.Fake.Name)) && !slices.Contains(fakes, any(ovncni.Name)) {
			t.Errorf("%s: want %s among the fakes, got %v", sc.Name, ovncni.Name, fakes)
		}
	}
}
