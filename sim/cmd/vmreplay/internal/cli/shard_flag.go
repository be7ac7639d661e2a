package cli

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// JobIndexVariable holds the index of a pod of an Indexed Job, from 0.
const JobIndexVariable = "JOB_COMPLETION_INDEX"

// ShardUsage is the usage text of --shard for a search.
const ShardUsage = "run the i-th of n parts of the search, as `i/n`, and record it in --out for vmreplay merge; job/n takes i from a Kubernetes Indexed Job"

// ParseShard parses the value of --shard.
func ParseShard(s string) (i, n int, err error) {
	part, all, _ := strings.Cut(s, "/")
	if part == "job" {
		index, err := strconv.Atoi(os.Getenv(JobIndexVariable))
		if err != nil {
			return 0, 0, fmt.Errorf("--shard %s: expected a number in %s, as in a pod of an Indexed Job, found %q", s, JobIndexVariable, os.Getenv(JobIndexVariable))
		}
		return ParseShard(fmt.Sprintf("%d/%s", index+1, all))
	}
	i, err1 := strconv.Atoi(part)
	n, err2 := strconv.Atoi(all)
	if err1 != nil || err2 != nil || n < 1 || i < 1 || i > n {
		return 0, 0, fmt.Errorf("--shard: expected i/n with i from 1 to n, found %q", s)
	}
	return i, n, nil
}
