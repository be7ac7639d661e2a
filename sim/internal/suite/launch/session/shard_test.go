package session

import "testing"

func TestWithoutFolder(t *testing.T) {
	for word, want := range map[string]string{
		"/ci/job":                      ".",
		"-out=/ci/job/cover.out":       "-out=./cover.out",
		"cd /ci/job && cd '/ci/job'":   "cd . && cd '.'",
		"/ci/job2 /ci/job.old /ci/jöb": "/ci/job2 /ci/job.old /ci/jöb",
	} {
		if got := WithoutFolder(word, "/ci/job"); got != want {
			t.Errorf("%s: expected %s, found %s", word, want, got)
		}
	}
}
