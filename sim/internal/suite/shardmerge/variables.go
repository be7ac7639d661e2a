package shardmerge

import (
	"fmt"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
	"github.com/vmreplay/vmreplay/sim/internal/util/keyvalue"
)

// This file records and compares the values of the variables that the tests of a shard have read. A Makefile may give each of
// its steps other values, so only those that come from the job's shell are compared across steps.

// variablesOfCommand returns what the tests of a go test command have read.
func (r *ShardRecorder) variablesOfCommand(command *session.GoTestRecord, runs []session.SuiteRecord) (all envdigest.VariableDigests) {
	isSimulated := map[string]bool{}
	for i := range runs {
		if run := &runs[i]; run.Invocation == command.ID {
			isSimulated[run.Dir] = true
			all = all.With(r.noteVariables(variablesOf(run), command.Sharded.Env))
		}
	}
	if command.RunsNothing && len(command.Compiled) == 0 {
		return all
	}
	for _, p := range command.Sharded.Placed {
		isOrdinary := slices.Contains(command.Sharded.Tested, p.ImportPath) && !isSimulated[p.Dir]
		if isOrdinary {
			all = all.With(r.noteVariables(variablesInTestFiles(p.Dir), command.Sharded.Env))
		}
	}
	return all
}

func variablesOf(run *session.SuiteRecord) []string {
	return suite.WithClusterVariables(run.ReadVariables, run.NoCluster)
}

// noteVariables returns the digests of some variables that tests have read from env, and enters those that the shell has given.
func (r *ShardRecorder) noteVariables(read, env []string) envdigest.VariableDigests {
	shell := os.Environ()
	fromShell := slices.DeleteFunc(slices.Clone(read), func(name string) bool { return keyvalue.Last(env, name) != keyvalue.Last(shell, name) })
	r.Variables = r.Variables.With(r.job.Digests(fromShell, shell))
	return r.job.Digests(read, env)
}

// checkVariablesOf returns an error if the tests of two shards have read other values of a variable.
func (r *record) checkVariablesOf(other *record) error {
	if err := r.Variables.Accepts(other.Variables); err != nil {
		return err
	}
	for i, partner := range r.partnersOf(other) {
		if partner == nil || partner.MayBeRerun {
			continue
		}
		if err := partner.Variables.Accepts(other.Steps[i].Variables); err != nil {
			return fmt.Errorf("%s: %w", partner.Description, err)
		}
	}
	return nil
}
