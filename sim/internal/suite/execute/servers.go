package execute

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var errWatched = errors.New("kube-apiserver waits for a watch")

// changeServer follows the start or the end of an etcd or a kube-apiserver.
func (d *driver) changeServer(s *wire.Server) error {
	if s.Change == wire.APIServerStarts {
		return d.startAPIServer(s)
	}
	for _, e := range slices.Clone(d.environments) {
		if e.Name() != s.Cluster {
			continue
		}
		switch s.Change {
		case wire.APIServerDrains:
			if actions, isWatched := e.DrainAPIServer(s, d.outer.Elapsed()); isWatched {
				d.actions = append(d.actions, actions...)
				return errWatched
			}
		case wire.APIServerStops:
			d.actions = append(d.actions, e.StopAPIServer(s.Address)...)
		case wire.EtcdPauses:
			d.actions = append(d.actions, e.Pause()...)
		case wire.EtcdResumes:
			e.Resume()
		default:
			d.endEnvironment(e)
		}
	}
	return nil
}

func (d *driver) startAPIServer(s *wire.Server) error {
	kubernetes := kubernetesFor(d.Invocation, s)
	// The flags of other releases are unknown, and a suite that wants one must still run on the nearest.
	if envtest.KnowsRelease(kubernetes.Asked()) {
		if err := envtest.CheckStart(s.Args, s.Files); err != nil {
			return err
		}
	}
	if kubernetes.Asked() == kubernetes.Version.String() {
		if err := envtest.CheckLockedGates(s.Args, kubernetes.Version.Minor()); err != nil {
			return err
		}
	}
	for _, e := range d.environments {
		if e.HasDataOf(s) {
			e.StartAPIServer(s, kubernetes)
			return nil
		}
	}
	setting := environment.RunSetting{Invocation: d.Invocation, Number: d.created, Roles: d.roles, Releases: &d.releases, Post: d.post, Remark: d.progress.remark, Recorder: d.recorder}
	setting.ClockAhead = &d.clockAhead
	e, err := environment.New(s, kubernetes, setting, d.outer.Elapsed())
	if err != nil {
		return err
	}
	d.recordKubernetes(kubernetes)
	d.environments = append(d.environments, e)
	d.created++
	return nil
}

func (d *driver) endEnvironment(e *environment.SimulatedEnvironment) {
	d.actions = append(d.actions, e.Stop()...)
	fmt.Fprint(d.hash, e.Hash())
	d.closeLog(e)
	d.environments = slices.DeleteFunc(d.environments, func(other *environment.SimulatedEnvironment) bool { return other == e })
}
