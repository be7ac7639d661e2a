package wire

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
)

// A BinaryShare is the part of a test binary that one shard of a plain run takes.
type BinaryShare struct {
	// Index counts from 1 to Count.
	Index, Count int
	// Package is the import path of the binary's package.
	Package string
	// Runners names the functions of the package's tests that call Ginkgo's RunSpecs.
	Runners []string `json:",omitempty"`
	// HidesIdleness keeps a binary whose Go tests all belong to other shards from printing "no tests to run", which the
	// ginkgo command may take for a failure.
	HidesIdleness bool `json:",omitempty"`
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

// PortableNames identifies each test on every machine and in every run. The text of a spec may hold a path, a time or an
// address, so it only tells apart the specs that one line declares.
func PortableNames(tests []Test) []string {
	declaredAt := map[string]int{}
	for _, test := range tests {
		declaredAt[path.Base(test.Place)]++
	}
	names := make([]string, len(tests))
	for i, test := range tests {
		switch place := path.Base(test.Place); {
		case test.Place == "":
			names[i] = test.Name
		case declaredAt[place] == 1:
			names[i] = "the spec at " + place
		default:
			names[i] = fmt.Sprintf("%s (%s)", withoutAddresses(test.Name), place)
		}
	}
	return names
}

// withoutAddresses removes the digits after each "0x". Ginkgo names an entry of a table after its arguments, and prints a
// pointer, a function or a channel as an address.
func withoutAddresses(text string) string {
	parts := strings.Split(text, "0x")
	for i := 1; i < len(parts); i++ {
		parts[i] = strings.TrimLeft(parts[i], "0123456789abcdef")
	}
	return strings.Join(parts, "0x")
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
// portable name, which no report could tell apart.
//
// The result depends neither on the order of the tests nor on the values of the groups, because a loop over a map may declare
// the specs. It does not depend on any filter either, so the rerun of a failed test finds that test in the same shard.
func (s *BinaryShare) Assign(tests []Test, groups []uint) (shards []int, digest string) {
	names := PortableNames(tests)
	order := sortedByPlace(tests, names)
	leaders := joinNamesakes(names, groups)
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
		fmt.Fprintf(hash, "%d %q\n", piece, names[i])
	}
	dealt := Deal(s.Package, weights, s.Count)
	for _, leader := range leaders {
		shards = append(shards, dealt[pieceOf[leader]])
	}
	return shards, fmt.Sprintf("%016x", hash.Sum64())
}

// sortedByPlace returns the indexes of the tests. Of two places in one file, the shorter has the smaller line number.
func sortedByPlace(tests []Test, names []string) []int {
	order := make([]int, len(tests))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a := path.Base(tests[i].Place)
		b := path.Base(tests[j].Place)
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b), cmp.Compare(names[i], names[j]))
	})
	return order
}

// joinNamesakes returns the groups after it has united those that have a name in common.
func joinNamesakes(names []string, groups []uint) []uint {
	joined := slices.Clone(groups)
	firstWith := map[string]int{}
	for i, name := range names {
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
