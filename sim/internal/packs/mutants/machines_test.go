package mutants

import "slices"

// Machines returns the mutants of the VM controller.
func Machines() Subject {
	return Subject{
		// With a larger budget of schedules, the search delays a fake cluster component by five
		// minutes, which fails the last scenario even without a mutant.
		Folder: "sim/internal/packs/deckhouse/machine", Package: "machine", Variant: "level", Budget: 80,
		Scenarios: []string{
			"scenarios/deckhouse/node-selector-edited-after.yaml",
			"scenarios/deckhouse/node-matches-the-old-rule.yaml",
			"scenarios/deckhouse/recreate-under-manual.yaml",
		},
		Mutants: slices.Concat(reconcileResults(), predicates(), replacements(), powerStates()),
	}
}

// needsFailure raises the number of schedules to try for a mutant that only a failing API request
// exposes.
func needsFailure(m Mutant) Mutant {
	m.Budget = 1000
	return m
}

// survives marks a mutant that no search finds, with the reason.
func survives(m Mutant, why string) Mutant {
	m.Survives = why
	return m
}

// reconcileResults returns bugs in the result of a reconcile.
func reconcileResults() []Mutant {
	const file, failed = "reconciler.go", "	if failed != nil {\n"
	return []Mutant{
		needsFailure(before("pass-error-swallowed", file, failed, "	if failed != nil && MUTANT {\n		return reconcile.Result{}, nil\n	}\n")),
		before("pass-retried-at-once", file, failed, "	if failed != nil && MUTANT {\n		return reconcile.Result{RequeueAfter: conflictRetry}, nil\n	}\n"),
		{Name: "conflict-retried-at-once", File: file, Old: "IsConflict(err) && !r.variant.level()", New: "IsConflict(err) && (MUTANT || !r.variant.level())"},
		before("pass-never-rests", file, "	return result, nil\n", "	if MUTANT {\n		return reconcile.Result{RequeueAfter: conflictRetry}, nil\n	}\n"),
		before("status-from-the-old-object", file, "		if err := r.client.Status().Update(ctx, s.changed); err != nil {\n",
			"		if MUTANT {\n			s.changed.ResourceVersion = \"1\"\n		}\n"),
	}
}

// predicates returns bugs in which events enqueue which keys.
func predicates() []Mutant {
	const file = "watches.go"
	return []Mutant{
		before("machine-status-unseen", file, "	x, y := kvvmCondition(a", "	if MUTANT {\n		return false\n	}\n"),
		survives(before("instance-updates-unseen", file, "	return !equality.Semantic.DeepEqual(a.Status, b.Status) ||", "	if MUTANT {\n		return false\n	}\n"),
			"a change of the instance soon shows in its VM's printable status, which also triggers a reconcile"),
		{Name: "waiting-pod-unseen", File: file, Old: "v.level() && podWaited(a)", New: "v.level() && podWaited(a) && !(MUTANT)",
			Scenario: "scenarios/deckhouse/pod-cache-behind.yaml", Budget: sampleBudget},
		before("pod-wakes-its-own-name", file, "		name, ok := pod.Labels[labelVMName]\n		if !ok {\n", "		if MUTANT {\n			pod = pod.DeepCopy()\n			pod.Labels[labelVMName] = pod.Name\n		}\n"),
		{Name: "instance-wakes-its-uid", File: file, Old: "&handler.TypedEnqueueRequestForObject[*kubevirtv1.VirtualMachineInstance]{}",
			Scenario: "scenarios/deckhouse/node-selector-edited-while.yaml", Budget: sampleBudget,
			New: `map[bool]handler.TypedEventHandler[*kubevirtv1.VirtualMachineInstance, reconcile.Request]{
				false: &handler.TypedEnqueueRequestForObject[*kubevirtv1.VirtualMachineInstance]{},
				true: handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, kvvmi *kubevirtv1.VirtualMachineInstance) []reconcile.Request {
					return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: kvvmi.Namespace, Name: string(kvvmi.UID)}}}
				}),
			}[MUTANT]`},
	}
}

// replacements returns bugs in the replacement of an outdated pod.
func replacements() []Mutant {
	const file = "level.go"
	return []Mutant{
		{Name: "only-at-the-edge", File: file, Old: "	if err != nil || len(stale) == 0 {\n", New: "	if err != nil || len(stale) == 0 || MUTANT && p.changes.empty() {\n"},
		before("deletion-error-swallowed", file, "		case err != nil:\n			return true, fmt.Errorf(\"delete pod", "		case err != nil && MUTANT:\n			return true, nil\n"),
		{Name: "no-preconditions", File: file, Old: "		err := h.client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID, ResourceVersion: ptr.To(pod.ResourceVersion)})\n",
			New: "		var only client.Preconditions\n		if !(MUTANT) {\n			only = client.Preconditions{UID: &pod.UID, ResourceVersion: ptr.To(pod.ResourceVersion)}\n		}\n		err := h.client.Delete(ctx, pod, only)\n"},
		survives(before("no-replacement-asked", file, "	return true, requestReplacement(", "	if MUTANT {\n		return true, nil\n	}\n"),
			"without its pod the instance fails, and the power state handler replaces instances that were never scheduled"),
		{Name: "not-scheduled-is-scheduled", File: file, Old: "			return c.Status == corev1.ConditionFalse\n", New: "			return c.Status == corev1.ConditionFalse != (MUTANT)\n"},
		{Name: "selector-by-keys", File: "placement.go", Old: "!ok || have != value", New: "!ok || have != value && !(MUTANT)"},
	}
}

// powerStates returns bugs in starting, stopping and keeping VMs.
func powerStates() []Mutant {
	return []Mutant{
		{Name: "stops-any-instance", File: "powerrequests.go", Old: "Action: kubevirtv1.StopRequest, UID: &kvvmi.UID}", New: "Action: kubevirtv1.StopRequest, UID: map[bool]*apitypes.UID{false: &kvvmi.UID}[MUTANT]}"},
		{Name: "stops-without-a-start", File: "powerrequests.go", Old: "	return requests{{Action: kubevirtv1.StopRequest,", New: "	if MUTANT {\n		return requests{{Action: kubevirtv1.StopRequest, UID: &kvvmi.UID}}\n	}\n	return requests{{Action: kubevirtv1.StopRequest,"},
		survives(before("start-while-restarting", "powerstate.go", "		case x.restarting():\n", "		case x.restarting() && MUTANT:\n			return start\n"),
			"a start is rejected while other requests are pending, and is retried with backoff"),
		{Name: "pod-is-kept", File: "deletion.go", Old: "s.deleting() || podIsFinal(&all[i])", New: "s.deleting() || podIsFinal(&all[i]) && !(MUTANT)"},
		{Name: "reads-its-own-writes", File: "synckvvm.go", Old: "		return true, h.create(ctx, p)\n", New: "		if err := h.create(ctx, p); err != nil || !(MUTANT) {\n			return true, err\n		}\n		kvvm, err := p.state.kvvm(ctx)\n		return kvvm.Name == p.current.Name, err\n"},
	}
}
