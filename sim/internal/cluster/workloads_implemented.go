package cluster

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
)

// ofPods lists the fields of long-running workloads that concern only their pods, of which the fake has none.
var ofPods = []string{"revisionHistoryLimit", "selector", "template"}

var _ = implemented.ByFake(workloadsFake.Name,
	implemented.Subtree{Kind: "DaemonSet", At: "spec", Fields: implemented.FieldSet{
		Data:   ofPods,
		Nested: map[string]implemented.FieldSet{"updateStrategy": rollingUpdate("maxSurge", "maxUnavailable")},
	}},
	implemented.Subtree{Kind: "Deployment", At: "spec", Fields: implemented.FieldSet{
		Honoured: []string{"replicas"},
		Data:     slices.Concat(ofPods, []string{"progressDeadlineSeconds", "strategy"}),
	}},
	implemented.Subtree{Kind: "Job", At: "spec", Fields: implemented.FieldSet{
		Honoured: []string{"completions", "suspend"},
		Data: []string{
			"manualSelector", "parallelism", "podReplacementPolicy", "selector", "template", "ttlSecondsAfterFinished",
			// Every Job succeeds.
			"activeDeadlineSeconds", "backoffLimit", "backoffLimitPerIndex", "maxFailedIndexes", "podFailurePolicy",
		},
		Values: map[string][]string{"completionMode": {"NonIndexed"}},
	}},
	implemented.Subtree{Kind: "StatefulSet", At: "spec", Fields: implemented.FieldSet{
		Honoured: []string{"replicas"},
		Data:     slices.Concat(ofPods, []string{"ordinals", "persistentVolumeClaimRetentionPolicy", "podManagementPolicy", "serviceName"}),
		Nested:   map[string]implemented.FieldSet{"updateStrategy": rollingUpdate("maxUnavailable")},
	}},
)

// rollingUpdate returns the strategy with which all replicas follow a change. The fields that set its pace are data.
func rollingUpdate(pace ...string) implemented.FieldSet {
	return implemented.FieldSet{
		Values: map[string][]string{"type": {"RollingUpdate"}},
		Nested: map[string]implemented.FieldSet{"rollingUpdate": {Data: pace}},
	}
}
