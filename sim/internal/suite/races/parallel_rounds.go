package races

import (
	"math/rand/v2"
	"slices"
)

// fewParallel keeps the subjects in a few of the parallel tests, and all sequential ones. If every parallel test stalls,
// they all move by about the same time and keep their order.
func fewParallel(subjects []*subject, random *rand.Rand) []*subject {
	var names []string
	for _, s := range subjects {
		if s.parallelTest != "" && !slices.Contains(names, s.parallelTest) {
			names = append(names, s.parallelTest)
		}
	}
	isSpared := map[string]bool{}
	for i, rank := range random.Perm(len(names)) {
		isSpared[names[i]] = rank%rivalsPerFault != 0
	}
	return slices.DeleteFunc(slices.Clone(subjects), func(s *subject) bool { return isSpared[s.parallelTest] })
}
