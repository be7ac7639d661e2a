package apiserver

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// Two different Events with the same timestamped name are both stored. A repeated Event is
// rejected, and so is a duplicate name without a timestamp.
func TestEventNameCollisions(t *testing.T) {
	s := newAdmissionServer(t, nil)
	for i, c := range []struct {
		name, reason string
		status       int
		made         string
	}{
		{"pod.18af000000000000", "Pulled", 201, "pod.18af000000000000"},
		{"pod.18af000000000000", "Started", 201, "pod.18af000000000001"},
		{"pod.18af000000000000", "Started", 409, ""},
		{"pod.18af000000000000", "Ready", 201, "pod.18af000000000002"},
		{"pod.add", "Added", 201, "pod.add"},
		{"pod.add", "Ready", 409, ""},
	} {
		event := fmt.Sprintf(`{"metadata":{"name":%q},"reason":%q,"involvedObject":{"namespace":"default"}}`, c.name, c.reason)
		r, message := sendRequest(t, s, "POST", "/api/v1/namespaces/default/events", event)
		var made string
		if r.Status == 201 {
			made = jsonmap.Text(jsonmap.Child(object(t, string(r.Body)), "metadata"), "name")
		}
		if r.Status != c.status || made != c.made {
			t.Errorf("event %d: want %d %s, got %d %s %s", i, c.status, c.made, r.Status, made, message)
		}
	}
}
