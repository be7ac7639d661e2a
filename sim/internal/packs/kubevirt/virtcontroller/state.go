package virtcontroller

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
)

// handOff hands the migration to virt-handler. It writes the VMI's migrationState for the first
// time and sets the label that the target node's virt-handler watches for
// (kubevirt.md#migration-state).
func (p *reconciliation) handOff() error {
	if p.isHandedOff() {
		return nil
	}
	if p.lacksAttachment() {
		return errNoAttachment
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
	if pod := p.attachment(); pod != nil {
		state["targetAttachmentPodUID"] = pod.UID
	}
	labels := map[string]any{}
	maps.Copy(labels, fakekit.Map(p.vmi.Content(), "metadata", "labels"))
	labels[facts.LabelTargetNodeName] = p.target.NodeName
	uid := p.m.UID
	p.handedOff[uid] = true
	ops := append(p.replaceState(state), p.replaceLabels(labels)...)
	p.patchInstance(ops, func(err error) {
		if err != nil {
			delete(p.handedOff, uid)
		}
	})
	return nil
}

// patchState changes fields of the VMI's migrationState.
func (p *reconciliation) patchState(change func(state map[string]any), then func(error)) {
	state := map[string]any{}
	maps.Copy(state, fakekit.Map(p.vmi.Content(), "status", "migrationState"))
	change(state)
	p.patchInstance(p.replaceState(state), then)
}

// patchInstance applies a JSON patch to the VMI. The patch tests the values it replaces, so it
// fails only if another writer changed the same fields (kubevirt.md#writes).
func (p *reconciliation) patchInstance(ops []fakekit.Op, then func(error)) {
	w := p.PatchJSON(p.vmi.Ref, ops, "")
	w.Then = then
	p.do(w)
}

func (p *reconciliation) replaceState(state map[string]any) []fakekit.Op {
	return fakekit.Replace("/status/migrationState", fakekit.Field(p.vmi.Content(), "status", "migrationState"), state)
}

func (p *reconciliation) replaceLabels(labels map[string]any) []fakekit.Op {
	return fakekit.Replace("/metadata/labels", fakekit.Field(p.vmi.Content(), "metadata", "labels"), labels)
}

// keepFinal is how many finished migrations are kept per VMI.
const keepFinal = 5

// finalize runs in the reconcile after the phase becomes final. It copies the VMI's migrationState,
// if that belongs to this migration, and removes the finalizer (kubevirt.md#migration-state).
func (p *reconciliation) finalize() {
	delete(p.handedOff, p.m.UID)
	content := fakekit.Edit(p.m.Content())
	if p.vmi.StateOf(p.m.UID) != nil && p.copyState(content) {
		p.writes = append(p.writes, p.writeStatus(content))
	}
	if p.m.HasFinalizer(facts.FinalizerMigration) {
		// This update uses the resourceVersion from before the status write, so it conflicts and
		// causes another reconcile.
		released := fakekit.Edit(p.m.Content())
		fakekit.DropFinalizer(released, facts.FinalizerMigration)
		p.writes = append(p.writes, p.Update(p.m.Ref, released, ""))
	}
}

func (p *reconciliation) copyState(content map[string]any) bool {
	state := fakekit.Map(p.vmi.Content(), "status", "migrationState")
	if fakekit.Equal(state, fakekit.Field(content, "status", "migrationState")) {
		return false
	}
	fakekit.Set(content, state, "status", "migrationState")
	return true
}

// collectGarbage deletes the VMI's oldest finished migrations.
func (p *reconciliation) collectGarbage() {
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

// leftBehind returns the name of the pod that a finished migration left unused, or "".
func leftBehind(m *facts.Migration) string {
	switch state := fakekit.Map(m.Content(), "status", "migrationState"); {
	case state["failed"] == true:
		return fakekit.String(state, "targetPod")
	case state["completed"] == true:
		return fakekit.String(state, "sourcePod")
	}
	return ""
}
