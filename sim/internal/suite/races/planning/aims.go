package planning

import (
	"fmt"
	"hash/fnv"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An Aim is an order that a trial is meant to cause, such as "the read at this line misses the write at that one". All tests
// that run the same lines have the same aim, and the plan tries it in one of them.
type Aim struct {
	// key digests the text of the lines and not their numbers, so it survives an edit elsewhere.
	key TrialKey
	// nearness is the Nearness of those lines.
	nearness int
	// meetsChange reports that one of the operations has a changed function, or a caller of one, on its stack.
	meetsChange bool
}

// reachOfChange is how many lines from a change a line may be to count as near. It is about the length of a function.
const reachOfChange = 50

// Nearness is greatest if one of some lines is a changed one, and 0 if all are far from the change or if there is none.
func (all *SearchedSuite) Nearness(lines ...wire.StackLine) (greatest int) {
	for _, line := range lines {
		for _, changed := range all.Changed {
			if changed.File == line.File {
				distance := max(changed.First-line.Line, line.Line-changed.Last, 0)
				greatest = max(greatest, reachOfChange-distance)
			}
		}
	}
	return greatest
}

// IsChanged reports whether the change has edited or added a line.
func (all *SearchedSuite) IsChanged(line wire.StackLine) bool {
	return all.Nearness(line) == reachOfChange
}

// NearnessOf returns the greatest Nearness among some aims.
func NearnessOf(aims []Aim) (greatest int) {
	for _, aim := range aims {
		greatest = max(greatest, aim.nearness)
	}
	return greatest
}

// AimAt returns the aim of a relation between some stacks. The relation must name its kind of fault, and no line number.
func (all *SearchedSuite) AimAt(relation string, stacks ...[]wire.StackLine) Aim {
	digest := fnv.New64a()
	fmt.Fprintln(digest, relation)
	for _, stack := range stacks {
		for _, line := range stack {
			fmt.Fprintln(digest, all.nameOf(line))
		}
		fmt.Fprintln(digest)
	}
	return Aim{key: TrialKey(digest.Sum64()), nearness: all.Nearness(slices.Concat(stacks...)...)}
}

// nameOf returns the file and the text of a line. Without the source, the number has to do.
func (all *SearchedSuite) nameOf(line wire.StackLine) string {
	if filepath.IsAbs(line.File) { // the folder of a library differs between machines
		return line.Function + " " + strconv.Itoa(line.Line)
	}
	names, isRead := all.lineNames[line.File]
	if !isRead {
		names = races.LineNames(all.Module, line.File)
		if all.lineNames == nil {
			all.lineNames = map[string][]string{}
		}
		all.lineNames[line.File] = names
	}
	if line.Line < 1 || line.Line >= len(names) { // the last name is that of the end of the file
		return line.String() + line.Function
	}
	return line.File + " " + names[line.Line-1]
}
