package kubevirt_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

func TestFinalizerIsRemovedInASecondReconcile(t *testing.T) {
	s := startController(t, vmi("vm", "Running", ", migrationState: {migrationUid: mig-vm, completed: true}"), source("vm"), mig("vm", "Succeeded", ""))
	finalizers := func() any {
		return fakekit.Field(s.Object(facts.KindMigration, "default/vm"), "metadata", "finalizers")
	}
	if s.Engine.Advance(oneReconcile); finalizers() == nil {
		t.Error("want the first update to conflict with the status, found the finalizer gone")
	}
	if s.Engine.Advance(time.Second); finalizers() != nil {
		t.Errorf("want no finalizer in the end, found %v", finalizers())
	}
}

func TestOnlyNewerVersionsFailATransferThatBegan(t *testing.T) {
	for _, head := range []bool{false, true} {
		const began = `, migrationState: {migrationUid: mig-vm, startTimestamp: "2030-01-01T00:00:00Z"}`
		s := startControllerVersion(t, head, vmi("vm", "Running", began), source("vm"), mig("vm", "Failed", ""))
		s.Engine.Advance(time.Second)
		if failed := fakekit.Field(s.Object(facts.KindVMI, "default/vm"), "status", "migrationState", "failed") == true; failed != head {
			t.Errorf("newer version %t: the instance's state says failed: %t", head, failed)
		}
	}
}

func TestOnlyNewerVersionsCollectThePodsOfOldMigrations(t *testing.T) {
	docs := []string{vmi("vm", "Running", ""), source("vm")}
	for i := range 6 {
		name := fmt.Sprint("old", i)
		ended := strings.NewReplacer("vmiName: "+name, "vmiName: vm", `"Succeeded"`, "Succeeded, migrationState: {completed: true, sourcePod: "+name+"}")
		docs = append(docs, ended.Replace(mig(name, "Succeeded", "")), pod(name, "vm", "Succeeded", "node-b", ""))
	}
	for _, head := range []bool{false, true} {
		s := startControllerVersion(t, head, docs...)
		s.Engine.Advance(time.Second)
		if deleted := strings.Join(s.Deeds("delete Pod"), "\n"); strings.Contains(deleted, "old0") != head || strings.Contains(deleted, "old1") {
			t.Errorf("newer version %t: deleted were:\n%s", head, deleted)
		}
	}
}
