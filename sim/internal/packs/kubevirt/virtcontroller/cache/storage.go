package cache

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// Storage is the cache of claims. Its informers start when the first guest needs them, so other runs are spared their steps.
type Storage struct {
	// Err says why an informer could not start.
	Err error

	fake     *fakekit.Fake
	handlers Handlers
	claims   *fakekit.View[corev1.PersistentVolumeClaim]
}

// WatchClaims starts the informer of claims, unless it runs.
func (s *Storage) WatchClaims() {
	if s.claims == nil {
		watch(s.fake, &s.Err, &s.claims, fakekit.KindClaim, "", apiserver.As[corev1.PersistentVolumeClaim], s.claimChanged)
	}
}

func (s *Storage) claimChanged(ev fakekit.Event[corev1.PersistentVolumeClaim]) {
	if ev.New != nil && ev.New.DeletionTimestamp == nil {
		s.handlers.Claim(ev.Key)
	}
}

// Claim returns the claim with a key, or nil.
func (s *Storage) Claim(key string) *corev1.PersistentVolumeClaim {
	if s.claims == nil {
		return nil
	}
	return s.claims.Get(key)
}
