package session

import (
	"debug/buildinfo"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A ShardedCommand is how one shard has divided the packages of a go test command.
type ShardedCommand struct {
	// Description has the flags and packages of the whole command. It is equal in all shards.
	Description string
	Placed      []packages.Placement
	// Tested holds the import paths that this shard has kept.
	Tested []string
}

// Divides reports whether each shard runs only a part of a suite. c may be nil.
func (c *ShardedCommand) Divides(importPath string) bool {
	return c != nil && slices.ContainsFunc(c.Placed, func(p packages.Placement) bool { return p.ImportPath == importPath && p.IsDivided })
}

// Placements returns where the commands of the session have placed their packages so far. The first entry of a package counts.
func (s *TestSession) Placements() (placed []packages.Placement) {
	commands, _ := load[GoTestRecord](s, GoTests) // the verdict reports a damaged record
	for _, command := range commands {
		if command.Sharded != nil {
			placed = append(placed, command.Sharded.Placed...)
		}
	}
	return placed
}

// ReplaysFindingsOf reports whether this command is the one that replays the saved findings of a folder. The first shard
// takes the folders that no command has placed.
func (s *TestSession) ReplaysFindingsOf(dir string) bool {
	if !s.Shard.IsShard() {
		return true
	}
	dir = userfile.RealPath(userfile.Absolute(dir))
	for _, p := range s.Placements() {
		if p.Dir == dir {
			return p.Owner == s.Shard.Index
		}
	}
	return s.Shard.Index == 1
}

// ShareOf returns the part of a test binary that is about to run in the working directory, or nil if all its tests run.
// A binary that no command of the session has built is divided, because every shard starts it.
func (s *TestSession) ShareOf(binary string, args suite.Args) (*wire.BinaryShare, error) {
	if !s.Shard.IsShard() || args.OnlyLists() {
		return nil, nil
	}
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, fmt.Errorf("--shard: expected the name of its package in the test binary: %w", err)
	}
	importPath := strings.TrimSuffix(info.Path, ".test")
	placed := s.Placements()
	i := slices.IndexFunc(placed, func(p packages.Placement) bool { return p.ImportPath == importPath })
	dir := "."
	switch {
	case i >= 0 && !placed[i].IsDivided:
		return nil, nil
	case i >= 0:
		dir = placed[i].Dir
	case packages.MatchesAny(s.Shard.Undivided, userfile.Absolute(dir)):
		return nil, fmt.Errorf("--undivided: expected the command to compile the tests of %s, found a binary that was built before: let the command build it", importPath)
	}
	return &wire.BinaryShare{Index: s.Shard.Index, Count: s.Shard.Count, Package: importPath, Runners: packages.SpecRunners(dir)}, nil
}
