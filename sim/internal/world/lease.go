package world

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// steal hands a process's leader lease to the next replica, as a manual edit of the Lease would.
// The old leader notices when it next renews, and keeps working until its renew deadline passes.
// The errors become step outcomes, which are hashed, so their text must not change.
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
