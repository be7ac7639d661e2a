package racegate

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// suiteInputs are what a suite has read in a run without faults. The folders above each of its paths are no links.
type suiteInputs struct {
	*change
	// passed holds each file, folder and link on the way to an input, whether or not it exists.
	passed map[string]bool
	// opened holds the files whose content, and the folders whose entries, the run may have read.
	opened map[string]bool
	// trees holds the folders of which the run may have read any file.
	trees []string
	// shared holds, for each path that the base's copy would read from the working tree, the link that leads there.
	shared    map[string]string
	variables []string
	// isPartial reports that the suite may read more, because it has started a program or has not run to its end.
	isPartial bool
}

// measureInputs runs a suite once, with the log of inputs on which the cache of plain runs relies too.
func (g *gate) measureInputs(ctx context.Context, s *suite.BuiltSuite) (*suiteInputs, error) {
	c := s.Case(s.Seed, &suite.FaultPlan{})
	c.InputLog = filepath.Join(c.Plan.Folder, "shared", "inputs") // the run's writes to any other folder are private
	defer os.Remove(c.InputLog)
	r, err := g.run(ctx, s, c)
	if err != nil {
		return nil, err
	}
	log, noLog := os.ReadFile(c.InputLog)
	in := g.change.parseInputs(string(log))
	in.isPartial = in.isPartial || noLog != nil || r.Ending != suite.Finished
	return in, nil
}

// parseInputs reads a log whose entries begin with a wire.InputKind.
func (c *change) parseInputs(log string) *suiteInputs {
	in := &suiteInputs{change: c, passed: map[string]bool{}, opened: map[string]bool{}, shared: map[string]string{}}
	for entry := range strings.SplitSeq(log, wire.InputEnd) {
		if entry == "" {
			continue
		}
		name := entry[1:]
		switch wire.InputKind(entry[0]) {
		case wire.ReadsVariable:
			in.variables = append(in.variables, name)
		case wire.OpensFile:
			in.opened[in.follow(name)] = true
		case wire.StatsFile, wire.NamesFile:
			in.follow(name)
		case wire.OpensRoot:
			in.trees = append(in.trees, in.follow(name))
		case wire.OwnFolder, wire.ReadsTimes:
		default:
			in.isPartial = true
		}
	}
	return in
}

// follow enters the way to a path, and returns the end of that way.
func (in *suiteInputs) follow(path string) (end string) {
	sharedBy := ""
	for _, step := range wayTo(path) {
		end = step
		in.passed[step] = true
		if sharedBy != "" {
			in.shared[step] = sharedBy
		} else if in.leadsIntoWorkingTree(step) {
			sharedBy = step
		}
	}
	return end
}

// leadsIntoWorkingTree reports whether a path is a link of the repository that leads to the same place from the base's copy.
func (c *change) leadsIntoWorkingTree(path string) bool {
	if !isBelow(path, c.repository.Root) {
		return false
	}
	target, err := os.Readlink(path)
	if err != nil {
		return false
	}
	return filepath.IsAbs(target) || c.base.Ignores(path)
}

// maxLinks ends a cycle of links, as Linux does.
const maxLinks = 40

// wayTo returns the folders and links that the system passes for an absolute path, and then the place to which the path leads.
func wayTo(path string) (steps []string) {
	at := "/"
	links := 0
	for rest := strings.Split(path, "/"); len(rest) > 0; {
		at = filepath.Join(at, rest[0])
		rest = rest[1:]
		steps = append(steps, at)
		target, err := os.Readlink(at)
		if err != nil || links == maxLinks {
			continue
		}
		links++
		at = filepath.Dir(at)
		if filepath.IsAbs(target) {
			at = "/"
		}
		rest = append(strings.Split(target, "/"), rest...)
	}
	return steps
}

// notices reports whether the run could tell that a file has changed: it has used the file, or has looked for or listed an entry
// that the change adds or removes with that file.
func (in *suiteInputs) notices(file string) bool {
	if in.passed[file] || in.isInTree(file) {
		return true
	}
	for path := file; isAbsent(path) != isAbsent(in.placeIn(in.base, path)); path = filepath.Dir(path) {
		if in.passed[path] || in.opened[filepath.Dir(path)] {
			return true
		}
	}
	return false
}

func (in *suiteInputs) isInTree(file string) bool {
	return slices.ContainsFunc(in.trees, func(tree string) bool { return isBelow(file, tree) })
}

func isAbsent(path string) bool {
	_, err := os.Lstat(path)
	return err != nil
}

// readFiles returns the regular files of the repository whose content the run may have read.
func (in *suiteInputs) readFiles() []string {
	all := slices.Collect(maps.Keys(in.opened))
	for _, tree := range in.trees {
		if isBelow(tree, in.repository.Root) {
			all = append(all, filesBelow(tree)...)
		}
	}
	slices.Sort(all)
	return slices.DeleteFunc(all, func(file string) bool { return !isBelow(file, in.repository.Root) || !isRegular(file) })
}

// filesBelow returns a file, or all that lies below a folder.
func filesBelow(path string) (all []string) {
	_ = userfile.WalkDir(path, func(file string, _ os.DirEntry, _ error) error { // the suite cannot read the rest either
		all = append(all, file)
		return nil
	})
	return all
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
