package migration

import (
	"cmp"
	"fmt"
	"slices"
)

// A Variant is a version of the migration handler: the released code with a set of patches.
type Variant string

// The variants; kube-ovn.md#variants compares them.
const (
	None            Variant = "none"
	SchedulingRetry Variant = "scheduling-retry"
	TargetPodRetry  Variant = "target-pod-retry"
	Both            Variant = "both"
	Wake            Variant = "wake"
)

// About returns a short description of the variant.
func (v Variant) About() string {
	return map[Variant]string{
		None:            "Kube-OVN v1.15.10 as released",
		SchedulingRetry: "with kube-ovn#6834: retries while a node is unknown",
		TargetPodRetry:  "with cozystack#4253: retries while the target pod is not in the cache",
		Both:            "with both patches",
		Wake:            "vmreplay's own fix: pod events enqueue the migration, so no retries are needed",
	}[v]
}

// Variants lists all variants, the unpatched one first.
func Variants() []Variant {
	return []Variant{None, SchedulingRetry, TargetPodRetry, Both, Wake}
}

// ParseVariant returns the variant named s. The empty string means None.
func ParseVariant(s string) (Variant, error) {
	v := cmp.Or(Variant(s), None)
	if !slices.Contains(Variants(), v) {
		return "", fmt.Errorf("there is no variant %q of the migration controller; the variants are %v", s, Variants())
	}
	return v, nil
}

// retriesNode reports whether the variant returns an error, and so retries, while a node is
// unknown.
func (v Variant) retriesNode() bool { return v == SchedulingRetry || v == Both }

// retriesPod reports whether the variant returns an error, and so retries, while the target pod is
// not in the cache.
func (v Variant) retriesPod() bool { return v == TargetPodRetry || v == Both }
