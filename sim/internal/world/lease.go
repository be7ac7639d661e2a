package world

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// steal hands the lease of a process to the next replica, as whoever edits it by
// hand does. The old leader learns of it when it renews, and goes on until its
// deadline for that is over.
func (w *World) steal(process string) error {
	i := slices.IndexFunc(w.Story.Controllers, func(c story.Controller) bool { return c.Name == process && c.Lease != "" })
	if i < 0 {
		return fmt.Errorf("%s elects no leader", process)
	}
	ref := engine.ParseKey("Lease", w.Story.Controllers[i].Lease)
	lease, err := w.API.Get(ref)
	if err != nil {
		return err
	}
	spec, _ := lease.Content()["spec"].(map[string]any)
	if spec["holderIdentity"] != process {
		return fmt.Errorf("%s does not lead: %v holds %s", process, spec["holderIdentity"], ref)
	}
	heirs := w.Story.Replicas()[w.Story.Controllers[i].Lease]
	heir := heirs[(slices.Index(heirs, process)+1)%len(heirs)]
	if heir == process {
		return fmt.Errorf("%s has no other replica", process)
	}
	now := w.Engine.Wall().UTC().Format(metav1.RFC3339Micro)
	merge := fmt.Sprintf(`{"spec":{"holderIdentity":%q,"acquireTime":%q,"renewTime":%q}}`, heir, now, now)
	_, err = w.API.Patch(ref, types.MergePatchType, []byte(merge), "")
	return err
}
