package ownership

import (
	"hash/maphash"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A fieldChange holds all that the managedFields after an update depend on, if no version has to be converted. Ownership
// follows from which fields change and not from their values, so all Events of a controller share one result, for example.
type fieldChange struct {
	by      ManagerID
	entries memo.Hash
	change  memo.Hash
}

// hashChange returns a hash of two revisions in which a string counts only as added, removed, kept or replaced. Lists
// count in full, because the values in an item may be its key.
func hashChange(live, next map[string]any) memo.Hash {
	var sum memo.Hash
	for key, before := range live {
		if after, kept := next[key]; kept {
			sum += hashMember(key, hashValues(before, after))
		} else {
			sum += hashMember(key, hashMember("removed", hashValues(before, before)))
		}
	}
	for key, after := range next {
		if _, kept := live[key]; !kept {
			sum += hashMember(key, hashMember("added", hashValues(after, after)))
		}
	}
	return sum
}

func hashValues(before, after any) memo.Hash {
	if jsonmap.AsMap(before) != nil && jsonmap.AsMap(after) != nil {
		return hashMember("maps", hashChange(jsonmap.AsMap(before), jsonmap.AsMap(after)))
	}
	_, wasString := before.(string)
	_, isString := after.(string)
	if wasString && isString {
		return hashMember("strings", memo.Content(before == after))
	}
	return hashPair(memo.Content(before), memo.Content(after))
}

var hashSeed = maphash.MakeSeed()

func hashPair(a, b memo.Hash) memo.Hash {
	return memo.Hash(maphash.Comparable(hashSeed, [2]memo.Hash{a, b}))
}

func hashMember(key string, value memo.Hash) memo.Hash {
	return hashPair(memo.Hash(maphash.String(hashSeed, key)), value)
}
