package kubelet

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// setRuntimeFields sets the status fields that exist once the runtime has created the container.
func (c container) setRuntimeFields(status map[string]any, pod map[string]any) {
	run := fmt.Appendf(nil, "%s/%s/%d", fakekit.String(pod, "metadata", "uid"), c.name(), status["restartCount"])
	status["containerID"] = fmt.Sprintf("containerd://%x", sha256.Sum256(run))
	status["imageID"] = imageID(c.image())
	status["user"] = map[string]any{"linux": c.user(pod)}
	c.setResources(status)
}

// imageID returns an image's repository with a digest. Unless the image names its digest, that is
// derived from the name and tag.
func imageID(image string) string {
	repository, digest, pinned := strings.Cut(image, "@")
	if !pinned {
		digest = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(image)))
	}
	if tag := strings.LastIndex(repository, ":"); tag > strings.LastIndex(repository, "/") {
		repository = repository[:tag]
	}
	return repository + "@" + digest
}

// user returns the identity of the container's process. The image is assumed to run as root.
func (c container) user(pod map[string]any) map[string]any {
	ofPod := fakekit.Map(pod, "spec", "securityContext")
	id := func(field string) int64 {
		n, own := fakekit.Int(c.spec, "securityContext", field)
		if !own {
			n, _ = fakekit.Int(ofPod, field)
		}
		return n
	}
	groups := []any{id("runAsGroup")}
	if group, ok := fakekit.Int(ofPod, "fsGroup"); ok {
		groups = append(groups, group)
	}
	more, _ := ofPod["supplementalGroups"].([]any)
	return map[string]any{"uid": id("runAsUser"), "gid": id("runAsGroup"), "supplementalGroups": append(groups, more...)}
}

// mountStatuses returns the volumeMounts of the container's status.
func (c container) mountStatuses() (all []any) {
	for _, m := range fakekit.Items(c.spec, "volumeMounts") {
		status := map[string]any{"name": m["name"], "mountPath": m["mountPath"]}
		if fakekit.Bool(m, "readOnly") {
			status["readOnly"], status["recursiveReadOnly"] = true, "Disabled"
			if mode := fakekit.String(m, "recursiveReadOnly"); mode == "Enabled" || mode == "IfPossible" {
				status["recursiveReadOnly"] = "Enabled"
			}
		}
		all = append(all, status)
	}
	return all
}
