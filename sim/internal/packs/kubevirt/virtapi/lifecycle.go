package virtapi

import (
	"cmp"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A machine is a VM with its VMI, which may be nil.
type machine struct {
	vm, vmi  map[string]any
	strategy string
}

func (r *request) machine() (*machine, error) {
	vm, err := r.target()
	if err != nil {
		return nil, err
	}
	strategy, err := facts.RunStrategy(vm)
	if err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	return &machine{vm: vm, vmi: r.find(facts.KindVMI), strategy: cmp.Or(strategy, facts.RunHalted)}, nil
}

func (m *machine) phase() string { return jsonobj.String(m.vmi, "status", "phase") }

// isActive reports whether the VM has a VMI that has not ended.
func (m *machine) isActive() bool { return m.vmi != nil && !facts.Final(m.phase()) }

func (m *machine) stopRequest() map[string]any {
	return map[string]any{"action": facts.ActionStop, "uid": jsonobj.String(m.vmi, "metadata", "uid")}
}

func startRequest(isPaused bool) map[string]any {
	if isPaused {
		return map[string]any{"action": facts.ActionStart, "data": map[string]any{"paused": "true"}}
	}
	return map[string]any{"action": facts.ActionStart}
}

func (r *request) start(o *kubevirtv1.StartOptions) error {
	m, err := r.machine()
	switch {
	case err != nil:
		return err
	case m.isActive() && m.phase() != "" && m.phase() != string(kubevirtv1.Unknown):
		return r.conflict("VM is already running")
	case m.strategy == facts.RunAlways || m.strategy == facts.RunOnce:
		return r.conflict("%s does not support manual start requests", m.strategy)
	case m.strategy == facts.RunWaitAsReceiver:
		return nil
	case m.strategy == facts.RunHalted && !o.Paused:
		return r.setRunning(m, true)
	case m.strategy == facts.RunRerunOnFailure && m.phase() == facts.PhaseFailed:
		return r.conflict("%s does not support starting VM from failed state", m.strategy)
	case m.strategy != facts.RunHalted && facts.Final(m.phase()):
		return r.requestChanges(m, m.stopRequest(), startRequest(o.Paused))
	}
	return r.requestChanges(m, startRequest(o.Paused))
}

func (r *request) stop(o *kubevirtv1.StopOptions) error {
	m, err := r.machine()
	if err != nil {
		return err
	}
	if m.isActive() && o.GracePeriod != nil {
		if err := r.setGracePeriod(*o.GracePeriod); err != nil {
			return err
		}
	}
	former, hadGracePeriod := jsonobj.Int(m.vmi, "spec", "terminationGracePeriodSeconds")
	isShorter := o.GracePeriod != nil
	if isShorter && hadGracePeriod {
		isShorter = *o.GracePeriod < former
	}
	switch {
	case m.strategy == facts.RunAlways || m.strategy == facts.RunOnce:
		return r.setRunning(m, false)
	case m.strategy == facts.RunWaitAsReceiver:
		return nil
	case !m.isActive():
		return r.conflict("VM is not running")
	case m.strategy == facts.RunHalted && !isShorter:
		return r.conflict("%s only supports manual stop requests with a shorter graceperiod", m.strategy)
	}
	return r.requestChanges(m, m.stopRequest())
}

func (r *request) restart(o *kubevirtv1.RestartOptions) error {
	switch grace := o.GracePeriodSeconds; {
	case grace != nil && *grace > 0:
		return apierrors.NewBadRequest("For force restart, only gracePeriod=0 is supported for now")
	case grace != nil && *grace < 0:
		return apierrors.NewBadRequest("gracePeriod has to be greater or equal to 0")
	}
	m, err := r.machine()
	switch {
	case err != nil:
		return err
	case m.strategy == facts.RunHalted || m.strategy == facts.RunOnce:
		return r.conflict("RunStategy %s does not support manual restart requests", m.strategy) // the misspelling is virt-api's
	case m.vmi == nil:
		return r.conflict("VM is not running: %s", facts.RunHalted)
	}
	if isForced := o.GracePeriodSeconds != nil; isForced && !m.isChanging() {
		if err := r.setGracePeriod(1); err != nil {
			return err
		}
	}
	return r.requestChanges(m, m.stopRequest(), startRequest(false))
}

func (r *request) setGracePeriod(seconds int64) error {
	return r.patch(facts.KindVMI, "spec", map[string]any{"terminationGracePeriodSeconds": seconds})
}

// setRunning changes the field with which the VM states its run strategy.
func (r *request) setRunning(m *machine, runs bool) error {
	switch {
	case jsonobj.String(m.vm, "spec", "runStrategy") == "":
		return r.patch(facts.KindVM, "spec", map[string]any{"running": runs})
	case runs:
		return r.patch(facts.KindVM, "spec", map[string]any{"runStrategy": facts.RunAlways})
	}
	return r.patch(facts.KindVM, "spec", map[string]any{"runStrategy": facts.RunHalted})
}

func (m *machine) isChanging() bool { return len(facts.StateChanges(m.vm)) > 0 }

// requestChanges stores requests for the VM controller, and ends the start back-off. Only a stop may replace earlier requests.
func (r *request) requestChanges(m *machine, changes ...any) error {
	isStop := len(changes) == 1 && jsonobj.Equal(changes[0], m.stopRequest())
	if m.isChanging() && !isStop {
		return apierrors.NewInternalError(errors.New("unable to complete request: stop/start already underway"))
	}
	return r.patch(facts.KindVM, "status", map[string]any{"stateChangeRequests": changes, "startFailure": nil})
}
