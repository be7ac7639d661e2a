package cache

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// Storage is the cache of claims and DataVolumes. Its informers start when the first guest needs them, so other runs are spared their steps.
type Storage struct {
	// Err says why an informer could not start.
	Err error

	fake        *fakekit.Fake
	handlers    Handlers
	claims      *fakekit.View[corev1.PersistentVolumeClaim]
	dataVolumes *fakekit.View[facts.DataVolume]
}

// WatchClaims starts the informer of claims, unless it runs.
func (s *Storage) WatchClaims() {
	if s.claims == nil {
		watch(s.fake, &s.Err, &s.claims, fakekit.KindClaim, "", apiserver.As[corev1.PersistentVolumeClaim], s.claimChanged)
	}
}

func (s *Storage) claimChanged(ev fakekit.Event[corev1.PersistentVolumeClaim]) {
	if ev.New == nil || ev.New.DeletionTimestamp != nil {
		return
	}
	if isImported(ev.New) {
		s.WatchDataVolumes()
	}
	s.handlers.Claim(ev.Key)
}

func isImported(claim *corev1.PersistentVolumeClaim) bool {
	owner := metav1.GetControllerOf(claim)
	return owner != nil && owner.Kind == facts.KindDataVolume
}

// WatchDataVolumes starts the informer of DataVolumes, unless it runs.
func (s *Storage) WatchDataVolumes() {
	if s.dataVolumes == nil {
		watch(s.fake, &s.Err, &s.dataVolumes, facts.KindDataVolume, "", facts.ReadDataVolume, s.handlers.DataVolume)
	}
}

// DataVolume returns the DataVolume with a key, or nil.
func (s *Storage) DataVolume(key string) *facts.DataVolume {
	if s.dataVolumes == nil {
		return nil
	}
	return s.dataVolumes.Get(key)
}

// AwaitsImport reports whether the claim with a key belongs to a DataVolume that allows no pod yet.
func (s *Storage) AwaitsImport(key string) bool {
	claim, dv := s.Claim(key), s.DataVolume(key)
	allowsPod := dv != nil && dv.AllowsPod()
	return claim != nil && isImported(claim) && !allowsPod
}

// Claim returns the claim with a key, or nil.
func (s *Storage) Claim(key string) *corev1.PersistentVolumeClaim {
	if s.claims == nil {
		return nil
	}
	return s.claims.Get(key)
}
