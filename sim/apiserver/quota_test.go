package apiserver

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
)

func TestQuota(t *testing.T) {
	s, _ := newTestServer(t)
	quota := mustCreate(t, s, "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default}, spec: {hard: {pods: '2', requests.cpu: '3'}}}")
	pod := "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: '%d'}}}]}}"
	mustCreate(t, s, fmt.Sprintf(pod, "a", 1)) // the quota has no status yet
	if _, err := s.Patch(quota.Ref(), types.MergePatchType, []byte(`{"status":{"hard":{"pods":"2","requests.cpu":"3"},"used":{"pods":"1","requests.cpu":"1"}}}`), "status"); err != nil {
		t.Fatal(err)
	}
	_, err := s.Create(object(t, fmt.Sprintf(pod, "b", 4)))
	want := `pods "b" is forbidden: exceeded quota: q, requested: requests.cpu=4, used: requests.cpu=1, limited: requests.cpu=3`
	if err == nil || err.Error() != want {
		t.Errorf("want %q, got %v", want, err)
	}
	mustCreate(t, s, fmt.Sprintf(pod, "c", 1))
	o, err := s.Get(quota.Ref())
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]any{"pods": "2", "requests.cpu": "2"}, child(child(o.Content(), "status"), "used")); diff != "" {
		t.Errorf("charged (-want +got):\n%s", diff)
	}
}
