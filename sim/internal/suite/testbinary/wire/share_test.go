package wire

import (
	"fmt"
	"slices"
	"testing"
)

func TestDealBalancesTheWeights(t *testing.T) {
	weights := []int{1, 6, 1, 3, 3, 1, 1, 2}
	loads := make([]int, 3)
	for i, shard := range Deal("salt", weights, 3) {
		loads[shard-1] += weights[i]
	}
	if !slices.Equal(loads, []int{6, 6, 6}) {
		t.Errorf("expected equal loads, found %v", loads)
	}
}

func TestDealSpreadsARegularPattern(t *testing.T) {
	const count = 4
	everyFourth := make([]int, count)
	for i, shard := range Deal("example.com/table", slices.Repeat([]int{1}, 1600), count) {
		if i%count == 0 {
			everyFourth[shard-1]++
		}
	}
	onlyTests := make([]int, count)
	for i := range 400 {
		onlyTests[Deal(fmt.Sprint("example.com/p", i), []int{1}, count)[0]-1]++
	}
	if slices.Min(everyFourth) < 70 || slices.Min(onlyTests) < 70 {
		t.Errorf("expected about 100 for each shard, found %v entries of a table and %v packages", everyFourth, onlyTests)
	}
}

func TestAssignIgnoresTheOrderAndTheCheckout(t *testing.T) {
	assign := func(checkout string, reversed bool) (map[string]int, string) {
		var tests []Test
		var groups []uint
		for i := range 20 {
			tests = append(tests, Test{Name: fmt.Sprint("spec ", i), Place: fmt.Sprintf("%s/a_test.go:%d", checkout, i/3)})
			groups = append(groups, uint(len(checkout)+max(i, 4))) // the first five are one container
		}
		if reversed {
			slices.Reverse(tests)
			slices.Reverse(groups)
		}
		shards, digest := (&BinaryShare{Count: 3, Package: "p"}).Assign(tests, groups)
		byName := map[string]int{}
		for i, test := range tests {
			byName[test.Name] = shards[i]
		}
		return byName, digest
	}
	first, firstDigest := assign("/one", false)
	second, secondDigest := assign("/another", true)
	if fmt.Sprint(first) != fmt.Sprint(second) || firstDigest != secondDigest {
		t.Errorf("two divisions differ:\n%v %s\n%v %s", first, firstDigest, second, secondDigest)
	}
	for i := range 5 {
		if first[fmt.Sprint("spec ", i)] != first["spec 0"] {
			t.Errorf("expected one shard for the container, found %v", first)
		}
	}
}

func TestAssignKeepsTheGroupsOfNamesakesTogether(t *testing.T) {
	tests := []Test{{Name: "a"}, {Name: "same"}, {Name: "b"}, {Name: "same"}, {Name: "c"}}
	shards, _ := (&BinaryShare{Count: 5}).Assign(tests, []uint{1, 1, 2, 2, 3})
	if len(slices.Compact(slices.Clone(shards))) != 2 || shards[3] == shards[4] {
		t.Errorf("expected one shard for the first four tests, and another for the last, found %v", shards)
	}
}

func TestAssignIgnoresWhatVariesInTheTextOfASpec(t *testing.T) {
	assign := func(first, second, folder string) string {
		tests := []Test{
			{Name: "Entry: " + first, Place: "a_test.go:1"}, {Name: "Entry: " + second, Place: "a_test.go:1"},
			{Name: "Entry: 3", Place: "a_test.go:1"}, {Name: "reads " + folder, Place: "a_test.go:2"},
		}
		shards, digest := (&BinaryShare{Count: 3}).Assign(tests, []uint{1, 2, 3, 4})
		return fmt.Sprint(shards, digest, PortableNames(tests))
	}
	if one, other := assign("0xc0001", "0xc0a02", "/tmp/1"), assign("0xd9f", "0xd10", "/tmp/2"); one != other {
		t.Errorf("two divisions differ:\n%s\n%s", one, other)
	}
}
