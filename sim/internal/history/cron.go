package history

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// speedUpSchedule sets the cron schedule of a sample, and of its previous spec, to every minute. It
// returns that period, or 0 if the sample has no schedule.
func speedUpSchedule(s *discover.Sample) time.Duration {
	if spec, _ := s.RepositoryObject.Object["spec"].(map[string]any); !setEveryMinute(spec) {
		return 0
	}
	if s.Previous != nil && setEveryMinute(s.Previous.Spec) {
		delete(s.Previous.Patch, "schedule")
	}
	return time.Minute
}

// setEveryMinute sets the cron schedule of a spec to every minute, with seconds if it had them. It
// reports whether the spec has a schedule.
func setEveryMinute(spec map[string]any) bool {
	path := []string{"schedule"}
	if nested, _, _ := unstructured.NestedMap(spec, path...); nested != nil { // such as {enabled: true, cron: ...}
		path = append(path, "cron")
	}
	schedule, _, _ := unstructured.NestedString(spec, path...)
	everyMinute := "* * * * *"
	switch found := state.CronSchedule.FindStringSubmatch(schedule); {
	case found == nil:
		return false
	case found[2] != "":
		everyMinute = "0 " + everyMinute
	}
	return unstructured.SetNestedField(spec, everyMinute, path...) == nil
}
