package conformance

import (
	"fmt"
	"strings"
)

// storageCases cover claims and their volumes. Storage classes and volumes are named after their
// case.
var storageCases = []workload{
	steps("claim-of-the-default-class", claimOf("")),
	steps("claim-of-no-class", claimOf(`storageClassName: "",`)),
	steps("claim-before-its-class", ownClaim, at("ACTED", classOf("provisioner: disks.example"))),
	steps("claim-deleted", claimOf(""), claimDeleted),
	steps("claim-deleted-while-used", claimOf(""), mounting, claimDeleted),
	steps("claim-goes-with-its-last-pod", claimOf(""), mounting, claimDeleted, "{at: AGAIN, delete: {kind: Pod, name: NS/ID}}"),
	steps("claim-no-longer-used", claimOf(""), mounting, "{at: ACTED, delete: {kind: Pod, name: NS/ID}}"),
	steps("claim-grows", claimOf(""), mounting, grown),
	steps("claim-grows-without-a-pod", claimOf(""), grown),
	steps("claim-grows-within-its-quota", storageQuota("2Gi"), at("ACTED", claimOf("")), grown),
	steps("claim-grows-past-its-quota", storageQuota("1536Mi"), at("ACTED", claimOf("")), grown),
	steps("claim-waits-for-a-pod", classOf("provisioner: disks.example, "+delayed), ownClaim),
	steps("claim-gets-its-pod", classOf("provisioner: disks.example, "+delayed), ownClaim, at("ACTED", mounting)),
	steps("claim-of-a-pod", ephemeral),
	steps("claim-of-a-deleted-pod", ephemeral, "{at: ACTED, delete: {kind: Pod, name: NS/ID, propagation: Foreground}}"),
	steps("volume-retained", classOf("provisioner: disks.example, reclaimPolicy: Retain"), ownClaim, at("AGAIN", claimDeleted)),
	steps("volume-unclaimed", volumeOf("1Gi")),
	steps("volume-that-is-there", volumeOf("5Gi"), ownClaim),
	steps("volume-too-small", volumeOf("1Mi"), ownClaim),
	steps("volume-by-name", volumeOf("1Gi"), claimOf("storageClassName: NS, volumeName: NS,")),
	steps("volume-deleted-while-bound", volumeOf("1Gi"), ownClaim, "{at: AGAIN, delete: {kind: PersistentVolume, name: NS}}"),
	steps("volume-for-a-pod", classOf("provisioner: kubernetes.io/no-provisioner, "+delayed), volumeOf("1Gi"), at("ACTED", ownClaim), at("AGAIN", mounting)),
}

const (
	delayed      = "volumeBindingMode: WaitForFirstConsumer"
	oneGi        = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}"
	claimDeleted = "{at: ACTED, delete: {kind: PersistentVolumeClaim, name: NS/ID}}"
	grown        = "{at: AGAIN, patch: {kind: PersistentVolumeClaim, name: NS/ID, merge: {spec: {resources: {requests: {storage: 2Gi}}}}}}"
)

var (
	ownClaim  = claimOf("storageClassName: NS,")
	mounting  = podWith("persistentVolumeClaim: {claimName: ID}")
	ephemeral = podWith("ephemeral: {volumeClaimTemplate: {spec: {" + oneGi + "}}}")
)

func claimOf(spec string) string {
	return "{at: CREATED, apply: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {namespace: NS, name: ID}, spec: {" + spec + " " + oneGi + "}}}"
}

func storageQuota(size string) string {
	return "{at: CREATED, apply: {apiVersion: v1, kind: ResourceQuota, metadata: {namespace: NS, name: ID}, spec: {hard: {requests.storage: " + size + "}}}}"
}

func classOf(fields string) string {
	return "{at: CREATED, apply: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: NS}, " + fields + "}}"
}

func volumeOf(size string) string {
	return "{at: CREATED, apply: {apiVersion: v1, kind: PersistentVolume, metadata: {name: NS}, spec: {storageClassName: NS, capacity: {storage: " + size +
		"}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}}}"
}

func podWith(volume string) string {
	return "{at: CREATED, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: NS, name: ID}, spec: {containers: [{name: c, image: c}], volumes: [{name: data, " + volume + "}]}}}"
}

func steps(name string, events ...string) workload {
	return workload{name: name, events: strings.Join(events, "\n")}
}

// at returns an event with its time replaced.
func at(when, event string) string {
	_, rest, _ := strings.Cut(event, ",")
	return fmt.Sprintf("{at: %s,%s", when, rest)
}
