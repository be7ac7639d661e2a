package synthesis

import (
	"errors"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"
)

// MatchingLabels returns base with as few changes as make it match a label selector. It fails if the
// selector is invalid or contradicts itself.
func MatchingLabels(base map[string]string, selector string) (labels.Set, error) {
	requirements, err := labels.ParseToRequirements(selector)
	if err != nil {
		return nil, err
	}
	all := labels.Set{}
	maps.Copy(all, base)
	for _, r := range requirements {
		key := r.Key()
		same := slices.DeleteFunc(slices.Clone(requirements), func(other labels.Requirement) bool { return other.Key() != key })
		matches := func() bool { return labels.NewSelector().Add(same...).Matches(all) }
		if matches() {
			continue
		}
		delete(all, key)
		for _, value := range labelValues(same) {
			if !matches() {
				all[key] = value
			}
		}
		if !matches() {
			return nil, errors.New("its requirements on the label " + key + " contradict each other")
		}
	}
	return all, nil
}

// labelValues returns the values to try for the requirements on one label: the values that the requirements name,
// the neighbours of each number for the operators > and <, and two arbitrary values for the other operators.
func labelValues(requirements []labels.Requirement) (all []string) {
	for _, r := range requirements {
		for _, value := range r.Values().List() {
			all = append(all, value)
			if n, err := strconv.Atoi(value); err == nil {
				all = append(all, strconv.Itoa(n+1), strconv.Itoa(max(n-1, 0)))
			}
		}
	}
	return append(all, "true", "example")
}
