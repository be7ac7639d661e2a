package environment

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An environment lasts as long as the data of its etcd. Meanwhile any number of kube-apiservers may start and stop.

// An instance is a running kube-apiserver.
type instance struct {
	*envtest.ServerInstance
	address string // wire.Server.Address
}

// keyPrefixOf returns the prefix of a kube-apiserver's keys in etcd. Servers with different prefixes share no objects.
func keyPrefixOf(s *wire.Server) string { return cmp.Or(s.Flags.Value("etcd-prefix"), "/registry") }

// HasDataOf reports whether a kube-apiserver that starts would find the objects of this environment.
func (e *SimulatedEnvironment) HasDataOf(s *wire.Server) bool {
	return e.name == s.Cluster && e.keyPrefix == keyPrefixOf(s)
}

// StartAPIServer lets a kube-apiserver serve the environment's objects with its own flags. The version and the feature gates
// remain those of the first server.
func (e *SimulatedEnvironment) StartAPIServer(s *wire.Server, kubernetes kubeversion.VersionChoice) {
	release, args := emulation.ForServer(kubernetes.Version, s.Flags)
	if release != e.release {
		e.Remark(wire.Remark{Kind: wire.IgnoredFlag, Subject: "a change of its version or of --feature-gates on one etcd"})
	}
	defer e.release.Enter(context.Background())()
	config := envtest.InstanceConfig{Args: envtest.WithEtcdFlags(args, s.EtcdArgs), Files: s.Files, AskedMinor: kubernetes.AskedMinor()}
	started := instance{envtest.NewInstance(e.server.api, config), s.Address}
	for _, flag := range started.Ignored {
		e.Remark(wire.Remark{Kind: wire.IgnoredFlag, Subject: flag})
	}
	e.server.instances = append(e.server.instances, started)
	e.server.chooseDefault()
}

// StopAPIServer returns the actions with which one kube-apiserver stops serving the suite.
func (e *SimulatedEnvironment) StopAPIServer(address string) []protocol.Action {
	e.removeInstance(address)
	return e.disconnect(func(c connection) bool { return c.address == address })
}

func (e *SimulatedEnvironment) removeInstance(address string) {
	defer e.release.Enter(context.Background())()
	e.server.instances = slices.DeleteFunc(e.server.instances, func(i instance) bool { return i.address == address })
	e.server.chooseDefault()
}

// Pause returns the actions with which all kube-apiservers stop serving the suite until Resume, because etcd has stopped.
func (e *SimulatedEnvironment) Pause() []protocol.Action {
	e.isPaused = true
	return e.disconnect(func(c connection) bool { return c.address != "" })
}

// Resume ends a Pause.
func (e *SimulatedEnvironment) Resume() { e.isPaused = false }

// disconnect returns the actions that end some requests and watches.
func (e *SimulatedEnvironment) disconnect(ends func(connection) bool) (actions []protocol.Action) {
	for _, id := range slices.Sorted(maps.Keys(e.open)) {
		switch c := e.open[id]; {
		case !ends(c):
			continue
		case c.isWatch:
			actions = append(actions, protocol.Action{Kind: protocol.End, ID: id})
		default:
			actions = append(actions, protocol.Action{Kind: protocol.Fail, ID: id, Error: protocol.Refused})
		}
		e.Cancel(id)
	}
	return actions
}

// chooseDefault gives the fakes the oldest running instance. While none runs, they keep their last.
func (s *server) chooseDefault() {
	if len(s.instances) > 0 {
		s.forFakes = s.instances[0].ServerInstance
		s.forFakes.Activate()
	}
}

// instanceAt returns the running instance with an address, or nil.
func (s *server) instanceAt(address string) *envtest.ServerInstance {
	for _, i := range s.instances {
		if i.address == address {
			return i.ServerInstance
		}
	}
	return nil
}

// activateFor activates the instance to which a request's header leads. The caller must activate forFakes afterwards.
func (s *server) activateFor(header map[string]string) *envtest.ServerInstance {
	i := cmp.Or(s.instanceAt(header[wire.HeaderServer]), s.forFakes)
	i.Activate()
	return i
}
