package action

import "fmt"

// FailJob makes a Job fail as soon as it exists. The Job gets a deadline that it cannot meet, because a failing pod
// would be retried for many minutes.
type FailJob struct{ Key string }

func (f FailJob) perform(s *Script) {
	if s.exists() {
		patch := map[string]any{"apiVersion": "batch/v1", "kind": "Job", "name": f.Key, "merge": map[string]any{"spec": map[string]any{"activeDeadlineSeconds": 1}}}
		s.emit("job-failed", event{"when": fmt.Sprintf("object(%q, %q) != null", "jobs.batch", f.Key), "patch": patch})
		s.Varied = append(s.Varied, Variation{"Job " + f.Key, Failed})
		s.say("fail-job", "the Job %s exceeds a deadline and fails", f.Key)
	}
}
