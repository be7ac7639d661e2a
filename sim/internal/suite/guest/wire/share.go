package wire

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"path"
	"slices"
)

// A BinaryShare is the part of a test binary that one shard of a plain run takes.
type BinaryShare struct {
	// Index counts from 1 to Count.
	Index, Count int
	// Package is the import path of the binary's package.
	Package string
	// Runners names the functions of the package's tests that call Ginkgo's RunSpecs.
	Runners []string `json:",omitempty"`
}

// A TestDivision says how a binary has divided its top-level Go tests, or its specs.
type TestDivision struct {
	OfSpecs bool
	// Digest identifies the list that was divided. Two shards with equal digests have made the same division.
	Digest string
	// Own and Others hold the tests of this shard and of all others. They lack the specs that Ginkgo's filters leave out.
	Own, Others []Test
	// Shared names the Go tests that run in every shard, because each shard needs them to run its specs. For specs, it
	// names the one that has done so.
	Shared []string
}

// PortableName identifies a test on every machine, wherever the checkout and the module cache are.
func (t Test) PortableName() string {
	if t.Place == "" {
		return t.Name
	}
	return fmt.Sprintf("%s (%s)", t.Name, path.Base(t.Place))
}

// Deal returns the shard, from 1 to count, of each piece of work. The heaviest piece goes first, and each goes to the shard
// that has least so far. Neighbours of equal weight, which tend to take equally long, therefore get different shards.
//
// Each round of count pieces begins at another shard. Otherwise one shard would get the first test of every package, and
// every slow entry of a table in which slow and fast entries alternate. salt tells one list of work from another.
func Deal(salt string, weights []int, count int) []int {
	order := make([]int, len(weights))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(weights[b], weights[a]) })
	shards := make([]int, len(weights))
	loads := make([]int, count)
	seed := fnv.New64a()
	seed.Write([]byte(salt))
	starts := rand.NewPCG(seed.Sum64(), seed.Sum64()) // FNV alone gives similar salts similar starts
	first := 0
	for turn, piece := range order {
		if turn%count == 0 {
			first = int(starts.Uint64() % uint64(count))
		}
		lightest := first
		for step := range count {
			if next := (first + step) % count; loads[next] < loads[lightest] {
				lightest = next
			}
		}
		loads[lightest] += weights[piece]
		shards[piece] = lightest + 1
	}
	return shards
}

// Assign returns the shard of each test. Tests with the same group stay together, and so do tests with the same
// PortableName, which no report could tell apart.
//
// The result depends neither on the order of the tests nor on the values of the groups, because a loop over a map may declare
// the specs. It does not depend on any filter either, so the rerun of a failed test finds that test in the same shard.
func (s *BinaryShare) Assign(tests []Test, groups []uint) (shards []int, digest string) {
	order := sortedByPlace(tests)
	leaders := joinNamesakes(tests, groups)
	pieceOf := map[uint]int{}
	var weights []int
	hash := fnv.New64a()
	for _, i := range order {
		piece, isKnown := pieceOf[leaders[i]]
		if !isKnown {
			piece = len(weights)
			pieceOf[leaders[i]] = piece
			weights = append(weights, 0)
		}
		weights[piece]++
		fmt.Fprintf(hash, "%d %q\n", piece, tests[i].PortableName())
	}
	dealt := Deal(s.Package, weights, s.Count)
	for _, leader := range leaders {
		shards = append(shards, dealt[pieceOf[leader]])
	}
	return shards, fmt.Sprintf("%016x", hash.Sum64())
}

// sortedByPlace returns the indexes of the tests. Of two places in one file, the shorter has the smaller line number.
func sortedByPlace(tests []Test) []int {
	order := make([]int, len(tests))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a := path.Base(tests[i].Place)
		b := path.Base(tests[j].Place)
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b), cmp.Compare(tests[i].Name, tests[j].Name))
	})
	return order
}

// joinNamesakes returns the groups after it has united those that have a PortableName in common.
func joinNamesakes(tests []Test, groups []uint) []uint {
	joined := slices.Clone(groups)
	firstWith := map[string]int{}
	for i, test := range tests {
		name := test.PortableName()
		first, isKnown := firstWith[name]
		if !isKnown {
			firstWith[name] = i
			continue
		}
		replaced := joined[i]
		kept := joined[first]
		for k := range joined {
			if joined[k] == replaced {
				joined[k] = kept
			}
		}
	}
	return joined
}
