package virtcontroller

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/virtcontroller/cache"
)

// handOff tells virt-handler of a migration: the first write of the instance's
// migrationState for it, and the label that the target's virt-handler looks for
// (kubevirt.md#migration-state).
func (p *pass) handOff() {
	if p.isHandedOff() {
		return
	}
	state := map[string]any{
		"migrationUid": p.m.UID,
		"sourceNode":   p.vmi.NodeName,
		"targetNode":   p.target.NodeName,
		"targetPod":    p.target.Ref.Name,
		"migrationConfiguration": map[string]any{
			"completionTimeoutPerGiB":           int64(150),
			"progressTimeout":                   int64(150),
			"parallelMigrationsPerCluster":      int64(p.PerCluster),
			"parallelOutboundMigrationsPerNode": int64(p.PerNode),
		},
	}
	if source := p.CurrentPod(p.vmi); source != nil {
		state["sourcePod"] = source.Ref.Name
	}
	labels := map[string]any{}
	maps.Copy(labels, standin.Map(p.vmi.Content(), "metadata", "labels"))
	labels[facts.LabelTargetNodeName] = p.target.NodeName
	uid := p.m.UID
	p.handedOff[uid] = true
	ops := append(p.replaceState(state), p.replaceLabels(labels)...)
	p.patchInstance(ops, func(err error) {
		if err != nil {
			delete(p.handedOff, uid)
		}
	})
}

// patchState changes fields of the instance's migrationState.
func (p *pass) patchState(change func(state map[string]any), then func(error)) {
	state := map[string]any{}
	maps.Copy(state, standin.Map(p.vmi.Content(), "status", "migrationState"))
	change(state)
	p.patchInstance(p.replaceState(state), then)
}

// patchInstance writes the instance by JSON patch: it tests what it replaces, so
// it fails only if somebody else changed the same fields (kubevirt.md#writes).
func (p *pass) patchInstance(ops []standin.Op, then func(error)) {
	w := p.PatchJSON(p.vmi.Ref, ops, "")
	w.Then = then
	p.do(w)
}

func (p *pass) replaceState(state map[string]any) []standin.Op {
	return standin.Replace("/status/migrationState", standin.Field(p.vmi.Content(), "status", "migrationState"), state)
}

func (p *pass) replaceLabels(labels map[string]any) []standin.Op {
	return standin.Replace("/metadata/labels", standin.Field(p.vmi.Content(), "metadata", "labels"), labels)
}

// keepFinal is how many ended migrations of an instance are kept.
const keepFinal = 5

// finalize runs in the reconcile after the phase became final: it copies the
// instance's migrationState, if it is this migration's, and drops the finalizer
// (kubevirt.md#migration-state).
func (p *pass) finalize() {
	delete(p.handedOff, p.m.UID)
	content := standin.Edit(p.m.Content())
	if p.vmi.StateOf(p.m.UID) != nil && p.copyState(content) {
		p.writes = append(p.writes, p.writeStatus(content))
	}
	if p.m.HasFinalizer(facts.FinalizerMigration) {
		// It has the resourceVersion from before the status: a conflict, and another pass.
		released := standin.Edit(p.m.Content())
		standin.DropFinalizer(released, facts.FinalizerMigration)
		p.writes = append(p.writes, p.Update(p.m.Ref, released, ""))
	}
}

func (p *pass) copyState(content map[string]any) bool {
	state := standin.Map(p.vmi.Content(), "status", "migrationState")
	if standin.Equal(state, standin.Field(content, "status", "migrationState")) {
		return false
	}
	standin.Set(content, state, "status", "migrationState")
	return true
}

// collectGarbage deletes the oldest ended migrations of the instance.
func (p *pass) collectGarbage() {
	var ended []*facts.Migration
	for _, m := range p.MigrationsOf(cache.InstanceKey(p.m)) {
		if m.Final() && !m.Deleting {
			ended = append(ended, m)
		}
	}
	if len(ended) <= keepFinal {
		return
	}
	sortByAge(ended)
	for _, m := range ended[:len(ended)-keepFinal] {
		if pod := p.Pods.Get(m.Sibling(leftBehind(m))); p.Head && pod != nil {
			p.do(p.Delete(pod.Ref, "", nil))
		}
		p.writes = append(p.writes, p.Delete(m.Ref, m.UID, nil))
	}
}

// leftBehind is the name of the pod that nothing runs in since a migration ended, or "".
func leftBehind(m *facts.Migration) string {
	switch state := standin.Map(m.Content(), "status", "migrationState"); {
	case state["failed"] == true:
		return standin.String(state, "targetPod")
	case state["completed"] == true:
		return standin.String(state, "sourcePod")
	}
	return ""
}
