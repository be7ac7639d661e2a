package ovn

import "github.com/vmreplay/vmreplay/sim/story/syntax"

// Renames returns the names that release 464d807 had for this pack's controller and files.
func Renames() syntax.Renames {
	return syntax.Renames{
		Controllers: map[string]string{"vmim": "kube-ovn"},
		Folders:     map[string]string{"vmim": "ovn"},
		Scenarios: map[string]string{
			"vmim/k7-finished-migration-replayed-last.yaml": "ovn/finished-migration-replayed-last.yaml",
			"vmim/k4-migration-state-missing.yaml":          "ovn/migration-state-missing.yaml",
			"vmim/k6-older-pod-deleted.yaml":                "ovn/older-pod-deleted.yaml",
			"vmim/k3-phase-leaves-scheduling.yaml":          "ovn/phase-leaves-scheduling.yaml",
			"vmim/k1-pod-informer-behind.yaml":              "ovn/pod-informer-behind.yaml",
			"vmim/k7-restart-heals.yaml":                    "ovn/restart-heals.yaml",
			"vmim/k5-state-of-the-next-migration.yaml":      "ovn/state-of-the-next-migration.yaml",
			"vmim/k8-state-of-the-previous-migration.yaml":  "ovn/state-of-the-previous-migration.yaml",
			"vmim/k2-bound-after-scheduling.yaml":           "ovn/target-pod-bound-late.yaml",
		},
	}
}
