package virthandler

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"maps"
)

// migrationPort is the port of a migration's only connection. In a real cluster it differs for each
// migration.
const migrationPort = "49152"

// reconcile takes the next step in starting, stopping or migrating a VMI. Each step is one update
// of the whole object, which conflicts if the VMI has changed since it was read.
func (v *Handler) reconcile(key string) fakekit.Plan {
	vmi := v.vmis.Get(key)
	switch {
	case vmi == nil || vmi.Final():
		v.forget(key)
		return fakekit.Plan{}
	case v.finalPhases[key] != "":
		return v.domainLost(vmi, v.finalPhases[key])
	case vmi.Deleting || guestActs(vmi):
		v.end(vmi)
	default:
		if plan := v.syncVolumes(vmi); plan.Due() {
			return plan
		}
		if vmi.Phase == facts.PhaseScheduled {
			return v.start(vmi)
		}
	}
	switch {
	case vmi.State == nil || vmi.Phase != facts.PhaseRunning:
		return fakekit.Plan{}
	case vmi.State.Completed:
		return v.cleanUp(vmi)
	}
	return v.migrate(vmi, v.jobOf(vmi))
}

// migrate takes the next step of a migration. Other controllers observe the steps in this order
// (kubevirt.md#transfer-of-the-domain).
func (v *Handler) migrate(vmi *facts.VMI, j *job) fakekit.Plan {
	s := vmi.State
	if s.AbortRequested {
		j.fail("Live migration aborted by request")
	}
	switch {
	case j.failure != "":
		return v.failed(vmi, j)
	case vmi.Label(facts.LabelTargetNodeName) != s.TargetNode || s.TargetNode == "":
		return fakekit.Plan{} // the migration has not been handed to a target node yet
	case s.TargetAddress == "" && !j.prepared:
		v.prepare(vmi, j)
	case s.TargetAddress == "":
		return v.prepared(vmi)
	case !s.Started && !v.targetRuns(vmi):
		// Nothing is listening at the target's address.
		j.fail(targetLost)
		return v.failed(vmi, j)
	case !s.Started:
		v.transfer(vmi, j)
		return v.set(vmi, map[string]any{"startTimestamp": v.now()})
	case !j.moved:
		v.transfer(vmi, j) // resumes the transfer after a restart; otherwise a no-op
	case !s.TargetReady:
		return v.set(vmi, map[string]any{"targetNodeDomainDetected": true, "targetNodeDomainReadyTimestamp": v.now()})
	case vmi.NodeName != s.TargetNode:
		return v.switchNode(vmi)
	default:
		return v.complete(vmi)
	}
	return fakekit.Plan{}
}

func (v *Handler) now() string { return fakekit.Timestamp(v.Gate.Wall()) }

// write updates the whole VMI, which has no status subresource.
func (v *Handler) write(vmi *facts.VMI, change func(content map[string]any)) fakekit.Write {
	content := fakekit.Edit(vmi.Content())
	change(content)
	addProbeTimes(content)
	return v.Update(vmi.Ref, content, "")
}

// addProbeTimes sets a null lastProbeTime on every condition that lacks one. The real
// virt-handler's Go type serializes conditions that way, and virt-controller compares them byte for
// byte.
func addProbeTimes(content map[string]any) {
	all := fakekit.Items(content, "status", "conditions")
	list := make([]any, len(all))
	for i, c := range all {
		c = maps.Clone(c)
		if _, has := c["lastProbeTime"]; !has {
			c["lastProbeTime"] = nil
		}
		list[i] = c
	}
	if len(list) > 0 {
		fakekit.Set(content, list, "status", "conditions")
	}
}

// set writes fields of status.migrationState.
func (v *Handler) set(vmi *facts.VMI, fields map[string]any) fakekit.Plan {
	return fakekit.Plan{Writes: []fakekit.Write{v.setState(vmi, fields)}}
}

func (v *Handler) setState(vmi *facts.VMI, fields map[string]any) fakekit.Write {
	return v.write(vmi, func(content map[string]any) {
		for name, value := range fields {
			fakekit.Set(content, value, "status", "migrationState", name)
		}
	})
}

func (v *Handler) prepared(vmi *facts.VMI) fakekit.Plan {
	return v.set(vmi, map[string]any{
		"targetNodeAddress":              v.address(vmi.State.TargetNode),
		"targetDirectMigrationNodePorts": map[string]any{migrationPort: int64(0)},
	})
}

// switchNode moves the VMI to its new node before the migration is marked completed, as KubeVirt's
// ackMigrationCompletion does.
func (v *Handler) switchNode(vmi *facts.VMI) fakekit.Plan {
	node := vmi.State.TargetNode
	return fakekit.Plan{Writes: []fakekit.Write{v.write(vmi, func(content map[string]any) {
		fakekit.Set(content, node, "status", "nodeName")
		fakekit.Remove(content, "status", "evacuationNodeName")
		fakekit.Set(content, node, "metadata", "labels", facts.LabelNodeName)
		reportInterfaces(content)
	})}}
}

// complete marks a successful migration as completed. The source launcher then exits.
func (v *Handler) complete(vmi *facts.VMI) fakekit.Plan {
	w := v.setState(vmi, map[string]any{"completed": true, "endTimestamp": v.now()})
	w.Then = v.exitAfter(vmi.Sibling(vmi.State.SourcePod), true)
	return fakekit.Plan{Writes: []fakekit.Write{w}}
}

// failed marks a migration as failed. The target launcher then exits.
func (v *Handler) failed(vmi *facts.VMI, j *job) fakekit.Plan {
	fields := map[string]any{"failed": true, "completed": true, "endTimestamp": v.now(), "failureReason": j.failure}
	if vmi.State.AbortRequested {
		fields["abortStatus"] = "Succeeded"
	}
	w := v.setState(vmi, fields)
	w.Then = v.exitAfter(vmi.Sibling(vmi.State.TargetPod), false)
	return fakekit.Plan{Writes: []fakekit.Write{w}}
}

func (v *Handler) exitAfter(pod string, succeeded bool) func(error) {
	return func(err error) {
		if err == nil && v.o.Launchers != nil {
			v.o.Launchers.Exit(pod, succeeded)
		}
	}
}

// cleanUp removes the target node label after the migration has finished.
func (v *Handler) cleanUp(vmi *facts.VMI) fakekit.Plan {
	if j := v.jobs[vmi.Key()]; j != nil {
		j.stop()
		delete(v.jobs, vmi.Key())
	}
	if vmi.Label(facts.LabelTargetNodeName) == "" {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: []fakekit.Write{v.write(vmi, func(content map[string]any) {
		fakekit.Remove(content, "metadata", "labels", facts.LabelTargetNodeName)
	})}}
}
