package environment

import (
	"encoding/json"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/garbage"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/volumes"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file has the changes that a probe makes: see probing.Clusters. They pass admission and the suite's webhooks, as the
// writes of fakes do.

// probeStep schedules a step. The engine repeats it while a webhook has not answered. As for a request, the webhooks that
// have answered are not asked again, since one that adds a random value would keep the step from ever ending.
func (e *SimulatedEnvironment) probeStep(p engine.Point, do func() error, done func(error)) {
	p.Process = wire.ProbeProcess
	write := &engine.Request{} // only identifies the attempts of this step
	e.engine.After(p, 0, func() engine.Outcome {
		e.server.webhooks.attempt(write)
		defer e.server.webhooks.attempt(nil)
		err := do()
		done(err)
		if err != nil {
			return engine.Outcome{Text: err.Error()}
		}
		return engine.Outcome{Text: "ok"}
	})
}

// StartCollectors starts the fakes that finish deletions, unless they run already.
func (e *SimulatedEnvironment) StartCollectors(done func(error)) {
	names := []string{garbage.Fake.Name, volumes.Protection.Name}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(e.Fakes.Names, name) })
	host := fakekit.Host{Gate: followingGate{Gate: e.engine, ahead: e.ClockAhead}, API: e.server.api}
	start := func() error {
		_, err := cluster.New(host, cluster.Fakes(), names, latency.Complete(nil))
		return err
	}
	e.probeStep(engine.Point{Verb: engine.VerbStart, Detail: garbage.ProcessName}, start, done)
}

// MarkEnqueue adds a step without any effect.
func (e *SimulatedEnvironment) MarkEnqueue() {
	e.probeStep(engine.Point{Verb: "enqueue", Detail: "every key"}, func() error { return nil }, func(error) {})
}

// Delete deletes an object as kubectl does. A pod gets no grace period, because no kubelet would end it.
func (e *SimulatedEnvironment) Delete(ref engine.Ref, done func(error)) {
	options := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground), GracePeriodSeconds: new(int64(0))}
	remove := func() error {
		err := e.server.api.Delete(ref, options)
		if apierrors.IsNotFound(err) {
			return nil
		}
		return err
	}
	e.probeStep(engine.Point{Verb: "delete", Kind: ref.Kind, Object: ref.Key()}, remove, done)
}

// Create creates an object, and then gives it a status unless that is nil.
func (e *SimulatedEnvironment) Create(ref engine.Ref, content map[string]any, status any, done func(error)) {
	create := func() error {
		_, err := e.server.api.Create(fakekit.Edit(content))
		return err
	}
	setStatus := func() error {
		patch, err := json.Marshal(map[string]any{"status": status})
		if err == nil {
			_, err = e.server.api.Patch(ref, types.MergePatchType, patch, fakekit.Status)
		}
		return err
	}
	e.probeStep(engine.Point{Verb: "create", Kind: ref.Kind, Object: ref.Key()}, create, func(err error) {
		if err != nil || status == nil {
			done(err)
			return
		}
		e.probeStep(engine.Point{Verb: "patch", Kind: ref.Kind, Object: ref.Key(), Detail: fakekit.Status}, setStatus, done)
	})
}
