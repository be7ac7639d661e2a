package conformance

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// A real server learns of its own configuration through informers and controllers, where the simulated one acts at once.
const (
	pollInterval = 25 * time.Millisecond
	// cacheDelay is the time that a write gets to reach the watch cache.
	cacheDelay = 10 * time.Millisecond
	// informerDelay is the time that a write gets to reach the admission plugins and the authorizer.
	informerDelay = 250 * time.Millisecond
	// policyDelay is longer than the second after which the real server compiles changed admission policies.
	policyDelay = 1500 * time.Millisecond
	// usualPatience is how long a differing request is repeated.
	usualPatience = 2 * time.Second
	// crdPatience is longer than the five seconds after which the real server looks again whether a deleted CRD has objects.
	crdPatience = 7 * time.Second
)

// configuringResources decide how the server treats later requests for other resources.
var configuringResources = []string{
	crdResource, "clusterrolebindings.rbac.authorization.k8s.io", "clusterroles.rbac.authorization.k8s.io", "ingressclasses.networking.k8s.io",
	"limitranges", "mutatingwebhookconfigurations.admissionregistration.k8s.io", "namespaces", "priorityclasses.scheduling.k8s.io",
	"resourcequotas", "rolebindings.rbac.authorization.k8s.io", "roles.rbac.authorization.k8s.io", "runtimeclasses.node.k8s.io",
	"storageclasses.storage.k8s.io", "validatingwebhookconfigurations.admissionregistration.k8s.io",
}

// settling knows until when the real server may still be picking up earlier writes.
type settling struct {
	lastWrite time.Time
	// configured holds the time at which the last write of each configuring resource has taken effect.
	configured map[string]time.Time
}

// delayAfter returns the time that a write needs to take effect on other requests.
func delayAfter(q *replayedRequest) time.Duration {
	isNewNamespace := q.id.resource == "namespaces" && q.info.Verb == "create" // the server looks up a namespace that its cache lacks
	switch {
	case strings.Contains(q.id.resource, "admissionpolic"):
		return policyDelay
	case isNewNamespace, !slices.Contains(configuringResources, q.id.resource):
		return 0
	case q.id.resource == "namespaces":
		return pollInterval
	}
	return informerDelay
}

// wait delays a request that cannot be repeated. Writes of one resource do not wait for each other.
func (s *settling) wait(q *replayedRequest) {
	if q.IsWatch {
		time.Sleep(time.Until(s.lastWrite.Add(cacheDelay)))
	}
	if !q.isWrite() && !q.IsWatch {
		return
	}
	for resource, at := range s.configured {
		if resource != q.id.resource {
			time.Sleep(time.Until(at))
		}
	}
}

func (s *settling) patience(q *replayedRequest) time.Duration {
	if q.id.resource == crdResource {
		return crdPatience
	}
	return usualPatience
}

// settle follows a write that the real server has accepted.
func (r *logReplay) settle(q *replayedRequest) {
	if q.id.resource == crdResource && q.id.key != "" {
		r.awaitCRD(q)
	}
	s := &r.settling
	s.lastWrite = time.Now()
	if s.configured == nil {
		s.configured = map[string]time.Time{}
	}
	if delay := delayAfter(q); delay > 0 {
		s.configured[q.id.resource] = s.lastWrite.Add(delay)
	}
}

// awaitCRD waits until the real server's controllers have established or refused a CRD, or have removed a deleted one.
func (r *logReplay) awaitCRD(q *replayedRequest) {
	admin := r.reference.as("admin", []string{"system:masters"})
	address := strings.TrimSuffix(r.reference.host, "/") + "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + q.id.key
	isDecided := func(condition any) bool {
		state := textAt(condition, "type") + "=" + textAt(condition, "status")
		return state == "Established=True" || state == "NamesAccepted=False"
	}
	for deadline := time.Now().Add(usualPatience); time.Now().Before(deadline); time.Sleep(pollInterval) {
		request, err := http.NewRequest(http.MethodGet, address, nil)
		if err != nil {
			r.tb.Fatal(err)
		}
		answer := sendTo(admin, request)
		isDeleted := valueAt(answer.document, "metadata", "deletionTimestamp") != nil
		isStable := !isDeleted && slices.ContainsFunc(listAt(answer.document, "status", "conditions"), isDecided)
		if isStable || answer.status == http.StatusNotFound {
			return
		}
	}
}
