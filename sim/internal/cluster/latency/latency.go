// Package latency defines the latencies of cluster components in three profiles: fast, usual and loaded.
// docs/reference/cluster.md#latencies gives the sources of the figures.
package latency

import (
	"fmt"
	"maps"
	"time"
)

const ms = time.Millisecond

// These variables hold the latencies of the profile "usual". Each declaration lists the setting and
// its values in the profiles fast, usual and loaded.
var (
	Request    = of("kube-apiserver.latency", ms/2, ms, 90*ms)
	Watch      = of("kube-apiserver.watchLatency", ms, 2*ms, 300*ms)
	Scheduling = of("scheduler.latency", ms, 5*ms, 100*ms)
	PodStart   = of("kubelet.startLatency", 900*ms, 2000*ms, 4300*ms)
	PodStop    = of("kubelet.stopLatency", 100*ms, 1000*ms, 5000*ms)
	Volume     = of("volumes.latency", 500*ms, 2000*ms, 15000*ms)
	Garbage    = of("garbage-collector.latency", 5*ms, 20*ms, 1000*ms)
	Workload   = of("workloads.latency", 1000*ms, 3000*ms, 10000*ms)
)

// Profile is the setting that chooses all latencies at once.
const Profile = "latencies"

var profiles = map[string]map[string]string{"fast": {}, "usual": {}, "loaded": {}}

func of(setting string, fast, usual, loaded time.Duration) time.Duration {
	profiles["fast"][setting], profiles["loaded"][setting] = fast.String(), loaded.String()
	return usual
}

// CheckProfile returns an error if name is not a profile.
func CheckProfile(name string) error {
	if profiles[name] == nil {
		return fmt.Errorf("want fast, usual or loaded, found %q", name)
	}
	return nil
}

// Complete adds the latencies of the chosen profile to settings. Explicit settings take precedence.
func Complete(settings map[string]string) map[string]string {
	profile := profiles[settings[Profile]]
	if len(profile) == 0 {
		return settings
	}
	all := maps.Clone(profile)
	maps.Copy(all, settings)
	return all
}
