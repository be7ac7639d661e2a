package session

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A ShardedCommand is how one shard has divided the packages of a go test command.
type ShardedCommand struct {
	// Description has the flags and packages of the whole command. It is equal in all shards.
	Description string
	Placed      []packages.Placement
	// Tested holds the import paths that this shard has kept.
	Tested []string
	// Env holds the variables of the command. It must stay in the session's private folder.
	Env []string
	// Sources holds a hash of the Go files of each module that this command is the first to reach, by the module's path.
	Sources map[string]string `json:",omitempty"`
}

// HashFurtherModules returns ShardedCommand.Sources. It must be called before the tests run, because a test may write Go files.
// The module of the working directory has been hashed at the start of the shard.
func (s *TestSession) HashFurtherModules(placed []packages.Placement) map[string]string {
	isHashed := map[string]bool{suite.ModuleOf(userfile.RealPath(s.WorkDir)).Path: true}
	commands, _ := load[GoTestRecord](s, GoTests) // the verdict reports a damaged record
	for _, command := range commands {
		if command.Sharded == nil {
			continue
		}
		for path := range command.Sharded.Sources {
			isHashed[path] = true
		}
	}
	sources := map[string]string{}
	for _, p := range placed {
		if module := suite.ModuleOf(p.Dir); !isHashed[module.Path] {
			isHashed[module.Path] = true
			sources[module.Path] = source.Digest(module.Dir)
		}
	}
	return sources
}

// WithoutFolder replaces a folder by "." wherever a word names it or a path below it, so that shards in different checkouts
// describe one command alike.
func WithoutFolder(word, dir string) string {
	endOfName := regexp.MustCompile(regexp.QuoteMeta(strings.ToValidUTF8(dir, "")) + `($|[^\pL\pN._-])`)
	return endOfName.ReplaceAllString(word, ".$1")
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
// Every shard starts a binary that no command of the session has built. If that suite stays whole, one shard gets all its tests.
func (s *TestSession) ShareOf(binary string, args suite.Args) (*wire.BinaryShare, error) {
	if !s.Shard.IsShard() || args.Value("test.list") != "" { // a script may use the list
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
	}
	share := &wire.BinaryShare{Index: s.Shard.Index, Count: s.Shard.Count, Package: importPath, Runners: packages.SpecRunners(dir)}
	if i < 0 && !s.Shard.MayDivide(userfile.Absolute(dir)) {
		keepWhole(share)
	}
	share.HidesIdleness = os.Getenv(EnvInvocation) == "" // go test does not mind
	return share, nil
}

// keepWhole makes a binary's tests one part, and gives that part to one of the shards. The others get a part that does not exist.
func keepWhole(share *wire.BinaryShare) {
	isOwner := wire.Deal(share.Package, []int{1}, share.Count)[0] == share.Index
	share.Count = 1
	share.Index = 2
	if isOwner {
		share.Index = 1
	}
}
