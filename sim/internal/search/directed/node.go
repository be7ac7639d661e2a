package directed

import (
	"math"
	"slices"
)

// These weights decide which move comes next, together with the points that the search has given it.
const (
	// pointsForGain go to the moves that are like one which has brought a run nearer.
	pointsForGain = 10
	// costOfRepeat is taken for each move of the same feature that a node has tried.
	costOfRepeat = 1.5
	// costOfMiss is taken for each move of the same feature that has brought no run nearer, from any node.
	costOfMiss = 0.75
	// costOfDoubling is taken whenever the number of a node's runs doubles, so that no node starves.
	costOfDoubling = 3
	// costOfDepth is taken for each fault that a node already has.
	costOfDepth = 6
)

// A Node is a run that a search extends with moves of the type M.
type Node[M any] struct {
	// Opened reports that the search has listed the Candidates, which may take a run.
	Opened     bool
	Candidates []UntriedMove[M]
	// Runs counts the runs that the node has cost, and Depth how often faults were added to get to it.
	Runs, Depth int

	tried map[Feature]int
}

// A Feature is a comparable value. Moves with the same feature probably have similar effects.
type Feature any

// An UntriedMove is a move that has not been tried.
type UntriedMove[M any] struct {
	Move    M
	Feature Feature
	Points  float64
}

// Experience is what the moves so far have done.
type Experience struct {
	Gains  map[Feature]bool
	Misses map[Feature]int
}

// NewExperience returns the experience of a search that has tried nothing.
func NewExperience() Experience { return Experience{map[Feature]bool{}, map[Feature]int{}} }

// best returns the index and the points of the node's most promising candidate. The index is -1 if none is left.
func (n *Node[M]) best(e Experience) (index int, points float64) {
	index = -1
	for i := range n.Candidates {
		c := &n.Candidates[i]
		p := c.Points - costOfRepeat*float64(n.tried[c.Feature])
		if e.Gains[c.Feature] {
			p += pointsForGain
		} else {
			p -= costOfMiss * float64(e.Misses[c.Feature])
		}
		if index < 0 || p > points {
			index, points = i, p
		}
	}
	return index, points
}

// Rate returns the points of the node's next move, and whether one is left. promise is for how near the node has come, and estimate
// stands for the best candidate until the node is opened.
func (n *Node[M]) Rate(e Experience, promise, estimate float64) (points float64, ok bool) {
	i, points := n.best(e)
	if !n.Opened {
		points = estimate
	}
	points += promise - costOfDoubling*math.Log2(float64(1+n.Runs)) - costOfDepth*float64(n.Depth)
	return points, !n.Opened || i >= 0
}

// Take removes and returns the node's most promising candidate.
func (n *Node[M]) Take(e Experience) UntriedMove[M] {
	i, _ := n.best(e)
	c := n.Candidates[i]
	n.Candidates = slices.Delete(n.Candidates, i, i+1)
	return c
}

// Charge records that a candidate gets a run.
func (n *Node[M]) Charge(c UntriedMove[M]) {
	if n.tried == nil {
		n.tried = map[Feature]int{}
	}
	n.tried[c.Feature]++
	n.Runs++
}

// NextNode returns the first of the nodes with the most points, or nil if none has a move left.
func NextNode[N any](nodes []*N, rate func(*N) (points float64, ok bool)) (chosen *N) {
	highest := 0.0
	for _, n := range nodes {
		if points, ok := rate(n); ok && (chosen == nil || points > highest) {
			chosen, highest = n, points
		}
	}
	return chosen
}
