package ovncni

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const (
	defaultNetworkAnnotation = "v1.multus-cni.io/default-network"
	networksAnnotation       = "k8s.v1.cni.cncf.io/networks"
	definitionKind           = "NetworkAttachmentDefinition"

	pluginType      = "kube-ovn"
	defaultProvider = "ovn"
	primaryNIC      = "eth0"
)

// An attachment is a pod's request for an interface on the network of a NetworkAttachmentDefinition.
type attachment struct{ Namespace, Name, Interface string }

// nicsOf returns the interfaces for which Kube-OVN's plug-in is called, directly or by Multus.
func nicsOf(api fakekit.API, pod *fakekit.Pod) ([]nic, error) {
	primary, err := attachmentsIn(pod, defaultNetworkAnnotation)
	if err != nil {
		return nil, err
	}
	secondary, err := attachmentsIn(pod, networksAnnotation)
	if err != nil {
		return nil, err
	}
	var nics []nic
	if len(primary) == 0 {
		nics = append(nics, nic{pod: pod, name: primaryNIC, provider: defaultProvider})
	} else {
		primary[0].Interface = primaryNIC
	}
	for _, a := range append(primary, secondary...) {
		config, err := configOf(api, engine.Ref{Kind: definitionKind, Namespace: cmp.Or(a.Namespace, pod.Ref.Namespace), Name: a.Name})
		if err != nil {
			return nil, err
		}
		if provider := config.provider(); provider != "" {
			nics = append(nics, nic{pod: pod, name: a.Interface, provider: provider})
		}
	}
	return nics, nil
}

// attachmentsIn parses an annotation that is a JSON list, or a text such as "side, infra/storage@net2".
func attachmentsIn(pod *fakekit.Pod, annotation string) (all []attachment, _ error) {
	text := strings.TrimSpace(fakekit.String(pod.Content(), "metadata", "annotations", annotation))
	if text == "" {
		return nil, nil
	}
	if strings.HasPrefix(text, "[") {
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			return nil, fmt.Errorf("expected a list of networks in the annotation %s: %w", annotation, err)
		}
		return all, nil
	}
	for item := range strings.SplitSeq(text, ",") {
		var a attachment
		a.Name, a.Interface, _ = strings.Cut(strings.TrimSpace(item), "@")
		if namespace, name, qualified := strings.Cut(a.Name, "/"); qualified {
			a.Namespace = namespace
			a.Name = name
		}
		all = append(all, a)
	}
	return all, nil
}

// A pluginConfig is the CNI configuration of one plug-in, or of a chain of Plugins.
type pluginConfig struct {
	Type     string
	Provider string
	IPAM     *pluginConfig
	Plugins  []pluginConfig
}

func configOf(api fakekit.API, ref engine.Ref) (config pluginConfig, _ error) {
	definition, err := api.Get(ref)
	if err != nil {
		return config, fmt.Errorf("expected the %s %s: %w", ref.Kind, ref.Key(), err)
	}
	// A definition without a configuration refers to a file on the node, and the controller allocates nothing for it.
	text := cmp.Or(fakekit.String(definition.Content(), "spec", "config"), "{}")
	if err := json.Unmarshal([]byte(text), &config); err != nil {
		return config, fmt.Errorf("expected JSON in spec.config of the %s %s: %w", ref.Kind, ref.Key(), err)
	}
	return config, nil
}

// provider returns the prefix of the network's annotations, or "" if the network does not use Kube-OVN.
func (c pluginConfig) provider() string {
	if c.Type == pluginType {
		return cmp.Or(c.Provider, defaultProvider)
	}
	if c.IPAM != nil {
		return c.IPAM.provider()
	}
	for _, plugin := range c.Plugins {
		if provider := plugin.provider(); provider != "" {
			return provider
		}
	}
	return ""
}
