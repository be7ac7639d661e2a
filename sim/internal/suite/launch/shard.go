package launch

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// This file reduces a go test command to the packages of one shard.

// A commandPart is what this process does of a go test command. Without --shard that is all of it.
type commandPart struct {
	args goargs.GoTestArgs
	// tested holds the packages for go test, and owned those whose saved findings replay here.
	tested, owned packages.PackageSelection
	// isEmpty reports that all packages belong to other shards.
	isEmpty bool
}

// takePart divides a command, and saves the record, in which the test binaries and later commands look up their places.
// A command that only lists or checks tests is not divided, because a script may use its output.
func (p *process) takePart(g goargs.GoTestArgs, all []packages.GoListEntry, s packages.PackageSelection, record *session.GoTestRecord, file *session.RecordFile) (commandPart, error) {
	part := commandPart{args: g, tested: s, owned: s}
	shard := p.session.Shard
	if !shard.IsShard() || g.RunsNoTest() {
		return part, nil
	}
	placed := shard.Place(all, s, p.session.Placements(), g.HasAny("c"))
	part.tested = shard.Tested(s, placed)
	part.owned = shard.Owned(s, placed)
	whole := s.InOrder(all)
	kept := part.tested.InOrder(all)
	record.Sharded = &session.ShardedCommand{Description: p.describe(g, whole), Placed: placed, Tested: kept, Env: p.Env}
	record.Sharded.Sources = p.session.HashFurtherModules(placed)
	if len(kept) < len(whole) { // otherwise the patterns stay, because they decide how go test prints
		part.args.Packages = kept
		part.isEmpty = len(kept) == 0
	}
	for _, importPath := range whole {
		if g.HasAny("c") && !slices.Contains(kept, importPath) {
			// Without the words in brackets, the ginkgo command takes the missing binary for a build error, and stops.
			fmt.Fprintf(p.Stdout, "?   \t%s\t[no test files] for shard %d/%d\n", importPath, shard.Index, shard.Count)
		}
	}
	return part, file.Replace(record)
}

// describe returns session.ShardedCommand.Description. It leaves out the names of output files, and the -ldflags of a
// Makefile, which often hold the time of the build.
func (p *process) describe(g goargs.GoTestArgs, importPaths []string) string {
	forBinaries := (&suite.BuiltSuite{Args: g.Rest}).SearchArgs()
	g.Rest = nil
	settings := slices.DeleteFunc(g.Settings(), func(word string) bool {
		name := suite.FlagName(word)
		isMadeUp := name == "ldflags" && p.isWrapped
		return isMadeUp || slices.Contains(goargs.ProfileFlags, name)
	})
	words := slices.Concat([]string{"go", "test"}, settings, g.InEffect("run", "skip", "count"), forBinaries)
	for i, word := range words {
		words[i] = session.WithoutFolder(word, p.session.WorkDir)
	}
	flags := shellword.Join(words)
	if len(importPaths) == 1 {
		return flags + " for " + importPaths[0]
	}
	digest := sha256.Sum256(fmt.Append(nil, slices.Sorted(slices.Values(importPaths))))
	return fmt.Sprintf("%s for %s with the hash %x", flags, render.Plural(len(importPaths), "package"), digest[:4])
}

// testNothing stands in for a go test command whose packages all belong to other shards. It writes an empty coverage
// profile, because the next step of a Makefile usually reads that file.
func testNothing(g goargs.GoTestArgs, s packages.PackageSelection, record *session.GoTestRecord) error {
	record.RunsNothing = g.HasAny("c")
	record.OtherSpecs = s.OtherSpecs
	record.Filter = g.InEffect("run", "skip")
	if !record.RunsNothing && !g.HasAny("bench", "fuzz") {
		record.EmptyFilter = record.Filter
	}
	profile := goargs.CoverProfile(g)
	if profile == "" || record.RunsNothing {
		return nil
	}
	mode := "set"
	if g.HasAny("race") {
		mode = "atomic"
	}
	return os.WriteFile(profile, []byte("mode: "+cmp.Or(g.Value("covermode"), mode)+"\n"), 0o666)
}

// testPart tests the packages that the command has kept. matchesNothing reports that go list has found no package.
func (p *process) testPart(ctx context.Context, part commandPart, matchesNothing bool, record *session.GoTestRecord) (int, error) {
	s := part.tested
	hasOnlyOthers := p.session.OnlySuites && len(s.Suites)+len(s.Broken) == 0
	isIdleShard := record.Sharded != nil && hasOnlyOthers && !matchesNothing
	if isIdleShard {
		record.LeftOut = len(s.Ordinary) + len(s.OnRealEnvtest)
	}
	if part.isEmpty || isIdleShard {
		return 0, testNothing(part.args, s, record)
	}
	return p.testSelection(ctx, part.args, s, matchesNothing, record)
}
