package reach

import (
	"cmp"
	"math"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
)

// A goal is the search for one changed function.
type goal struct {
	*coverage.ChangedFunction
	// entry is the function's first block in the working tree, or nil.
	entry      *coverage.TargetLine
	experience directed.Experience
	isAnswered bool
	// cases counts the goal's trials, and lateCases those since the function has had an example.
	cases, lateCases int
	// alike counts the leads of each key.
	alike map[leadKey]int
	// nearest holds the least distance of a trial from each target.
	nearest map[*coverage.TargetLine]int
}

func newGoal(code *coverage.ChangedCode, f *coverage.ChangedFunction) *goal {
	return &goal{ChangedFunction: f, entry: entryOf(code, f), experience: directed.NewExperience(), alike: map[leadKey]int{}, nearest: map[*coverage.TargetLine]int{}}
}

func entryOf(code *coverage.ChangedCode, f *coverage.ChangedFunction) *coverage.TargetLine {
	if f.Versions[coverage.Head] == nil {
		return nil
	}
	return coverage.EntryOf(code.Programs[coverage.Head], f.Versions[coverage.Head])
}

// aimAt returns what runs have to reach next, to get to a block. The working tree can show the way to the function of a deleted
// line, which saves runs of the base.
func aimAt(b *coverage.ChangedBlock, entry *coverage.TargetLine, ran [2]coverage.BlockSet) (*coverage.TargetLine, coverage.Side) {
	if b.Side == coverage.Base && entry != nil && !b.Function.Versions[coverage.Base].Entered(ran[coverage.Base]) && len(entry.Forks(ran[coverage.Head])) > 0 {
		return entry, coverage.Head
	}
	return b.TargetLine, b.Side
}

func (g *goal) charge() {
	if g.cases++; g.isAnswered {
		g.lateCases++
	}
}

func (g *goal) executedIn(tr *trial) []*coverage.ChangedBlock {
	return slices.DeleteFunc(slices.Clone(g.Blocks), func(b *coverage.ChangedBlock) bool { return !tr.ran[b.Side][b.ID] })
}

// A lead is a trial to extend for a goal: either to pass a fork, or to vary what the changed lines read.
type lead struct {
	directed.Node[move]
	leadKey
	goal *goal
	from *trial
	// blocks are the changed blocks behind the fork, or those that the trial has executed.
	blocks []*coverage.ChangedBlock
	// fork is on the way to target. Both are nil for variations.
	fork   *coverage.Fork
	target *coverage.TargetLine
	// rank counts the earlier leads with the same key.
	rank int
}

// A leadKey is the same for leads whose trials have come equally far.
type leadKey struct {
	sample *sample
	side   coverage.Side
	// place is the block behind the fork, or a hash of the executed blocks.
	place uint64
	// injects reports that the moves are faults. Those have a lead of their own, because listing them takes a run.
	injects bool
}

const (
	// maxForks is how many ways to one block a trial gets leads for, and maxAlike bounds the leads of one key.
	maxForks, maxAlike = 3, 6
	// maxLateCases is how many cases aim at the missed blocks of a function that has an example.
	maxLateCases = 3
)

// leadsFrom returns the leads of a trial. A trial that gets no further than an earlier one counts only if it is notable, because
// a condition may need two moves, of which the first only runs other code. It gets faults only if it sends a new request.
func (g *goal) leadsFrom(tr *trial, isNotable bool) (all []*lead) {
	add := func(l lead, injects bool) {
		l.goal, l.from, l.sample, l.injects = g, tr, tr.sample, injects
		l.rank, l.Depth = g.alike[l.leadKey], min(len(tr.schedule), 1)
		if i := slices.IndexFunc(all, func(other *lead) bool { return other.leadKey == l.leadKey }); i >= 0 {
			all[i].blocks = slices.Concat(all[i].blocks, l.blocks)
		} else if l.rank == 0 || isNotable && !injects && l.rank < maxAlike || injects && len(tr.newRequests) > 0 {
			g.alike[l.leadKey]++
			all = append(all, &l)
		}
	}
	for _, b := range slices.Backward(g.Blocks) { // the way to the last block behind a fork has the most clues
		target, side := aimAt(b, g.entry, tr.ran)
		forks := target.Forks(tr.ran[side])
		for _, f := range forks[:min(len(forks), maxForks)] {
			g.nearest[target] = min(cmp.Or(g.nearest[target], f.Distance), f.Distance)
			l := lead{leadKey: leadKey{side: side, place: f.Next}, blocks: []*coverage.ChangedBlock{b}, fork: &f, target: target}
			add(l, false)
			add(l, true)
		}
	}
	if executed := g.executedIn(tr); len(executed) > 0 {
		l := lead{leadKey: leadKey{side: executed[0].Side}, blocks: executed}
		for _, b := range executed {
			l.place = 31 * (l.place + b.ID)
		}
		add(l, false)
		add(l, true)
	}
	return all
}

// These weights order the leads, together with the points of their moves.
const (
	// pointsForFork go to a lead that may execute a block for the first time.
	pointsForFork = 2
	// pointsForUntested go to the leads of a function of which no changed line has run.
	pointsForUntested = 10
	// costOfCase is taken for each case that the function has had, so that every function gets its turn.
	costOfCase = 2
	// costOfDetour is taken whenever the distance doubles by which another trial has come nearer.
	costOfDetour = 4
	// costOfHandler is taken from inputs that would have to cause an error, and costOfFault from faults.
	costOfHandler, costOfFault = 9, 5
	// costOfAnswer is taken once the function has an example.
	costOfAnswer = 8
	// costOfStep is taken for each action of the trial, since all its extensions repeat the action.
	costOfStep = 0.4
	// costOfLength is taken whenever the length of the trial's run doubles, compared with its start.
	costOfLength = 2
)

// rate returns the points of a lead's next move. ok is false if the lead is exhausted or has become pointless.
func (s *search) rate(l *lead) (points float64, ok bool) {
	g := l.goal
	isMissed := slices.ContainsFunc(l.blocks, func(b *coverage.ChangedBlock) bool { return !s.sheet.Ran(b) })
	if g.isAnswered && (!isMissed || g.lateCases >= maxLateCases) || s.isPassed(l) {
		return 0, false
	}
	points = -costOfCase*float64(g.cases) - costOfStep*float64(len(l.from.Steps)) - float64(l.rank)
	points -= costOfLength * math.Log2(max(1, float64(costOf(l.from.results[coverage.Head]))/float64(l.sample.cost)))
	if g.isAnswered {
		points -= costOfAnswer
	}
	if isMissed {
		points += pointsForFork
	}
	if !slices.ContainsFunc(g.Blocks, s.sheet.Ran) {
		points += pointsForUntested
	}
	if l.fork != nil {
		points -= costOfDetour * math.Log2(float64(1+l.fork.Distance-g.nearest[l.target]))
	}
	switch {
	case l.injects && l.fork == nil:
		points -= 2 * costOfFault
	case l.injects:
		points -= costOfFault
	case l.fork != nil && l.fork.NeedsError:
		points -= costOfHandler
	}
	return l.Rate(g.experience, points, pointsForClue)
}

// isPassed reports whether later trials have got beyond a lead's fork.
func (s *search) isPassed(l *lead) bool {
	isOpen := func(b *coverage.ChangedBlock) bool { return !s.reached[b] }
	return l.fork != nil && (l.sample.ran[l.side][l.fork.Next] || !slices.ContainsFunc(l.blocks, isOpen))
}

func (l *lead) clues() *coverage.Clues {
	if l.fork != nil {
		return l.fork.Clues()
	}
	var edits []coverage.PatchedBlock
	for _, b := range l.blocks {
		if !l.injects || b.Side == l.side { // a call stack has the lines of one revision
			edits = append(edits, b.PatchedBlock)
		}
	}
	return coverage.CluesOf(edits...)
}
