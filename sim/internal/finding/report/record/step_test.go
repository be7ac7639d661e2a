package record

import "testing"

func TestOnlyAWatchLosesItsTimeout(t *testing.T) {
	for path, want := range map[string]string{
		"/api/v1/pods?resourceVersion=6&timeout=5m9s&timeoutSeconds=309&watch=true": "/api/v1/pods?resourceVersion=6&watch=true",
		"/api/v1/pods?timeout=10s": "/api/v1/pods?timeout=10s",
		"/api/v1/pods":             "/api/v1/pods",
	} {
		if got := withoutWatchTimeout(path); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
