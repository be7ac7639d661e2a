package apiserver

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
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
	if diff := cmp.Diff(map[string]any{"pods": "2", "requests.cpu": "2"}, jsonmap.Child(jsonmap.Child(o.Content(), "status"), "used")); diff != "" {
		t.Errorf("charged (-want +got):\n%s", diff)
	}
}

func TestQuotaOfGrowingClaim(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disks}, provisioner: disks.example, allowVolumeExpansion: true}")
	claim := mustCreate(t, s, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: default}, "+
		"spec: {storageClassName: disks, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}")
	quota := mustCreate(t, s, "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: default}, spec: {hard: {requests.storage: 3Gi}}}")
	if _, err := s.Patch(claim.Ref(), types.MergePatchType, []byte(`{"status":{"phase":"Bound"}}`), "status"); err != nil {
		t.Fatal(err)
	}
	if err := s.Recount(quota.Ref()); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ size, err, used string }{
		{"2Gi", "<nil>", "2Gi"},
		{"4Gi", `persistentvolumeclaims "data" is forbidden: exceeded quota: q, requested: requests.storage=2Gi, used: requests.storage=2Gi, limited: requests.storage=3Gi`, "2Gi"},
		{"3Gi", "<nil>", "3Gi"},
	} {
		_, err := s.Patch(claim.Ref(), types.MergePatchType, fmt.Appendf(nil, `{"spec":{"resources":{"requests":{"storage":%q}}}}`, c.size), "")
		if fmt.Sprint(err) != c.err {
			t.Errorf("%s: want the error %s, got %v", c.size, c.err, err)
		}
		o, err := s.Get(quota.Ref())
		if err != nil {
			t.Fatal(err)
		}
		if used := jsonmap.Child(jsonmap.Child(o.Content(), "status"), "used")["requests.storage"]; used != c.used {
			t.Errorf("%s: want %s used, got %v", c.size, c.used, used)
		}
	}
}
