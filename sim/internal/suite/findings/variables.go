package findings

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
)

// RecordVariables records the variables that the search of a shard has read, so that merge can compare the shards.
func (l *SuiteCollector) RecordVariables(read []string, limits Limits) {
	if limits.Shards <= 1 {
		return
	}
	job := envdigest.ShardJob{Index: limits.Shard, Count: limits.Shards, Checkout: l.Built.Module.Dir}
	l.report.Variables = job.Digests(suite.WithClusterVariables(read, l.Built.NoCluster), l.Built.Env)
}
