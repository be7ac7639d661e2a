package cause

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const retryingProgram = `package main

func reconcile() (Result, error) {
	return shared()
}

func shared() (result Result, _ error) {
	err := update()
	if isConflict(err) {
		result.RequeueAfter = time.Microsecond
	}
	if isThrottled(err) {
		return Result{RequeueAfter: time.Millisecond}, nil
	}
	return result, nil
}
`

func TestARetryIsBlamedOnTheFunctionThatChoosesItsDelay(t *testing.T) {
	const name = "main.go"
	file := source.Parse(name, []byte(retryingProgram))
	written := source.Waypoints(source.Positions, file.File, file.Text, name)
	at := func(line int) visit {
		return visit{Waypoint: &written[slices.IndexFunc(written, func(w source.Waypoint) bool { return w.Line == line })].Waypoint}
	}
	stack := []frame{frameAt(at(7).Waypoint), frameAt(at(3).Waypoint)}
	for title, test := range map[string]struct {
		lines []int
		want  int
	}{
		"a return under a condition":        {[]int{12, 13}, 13},
		"a result that is set earlier":      {[]int{9, 15}, 9},
		"the next reconcile starts at once": {[]int{9, 15, 3, 4, 7}, 9},
	} {
		var after []visit
		for _, line := range test.lines {
			after = append(after, at(line))
		}
		if got := requeueIn(after, stack); got == nil || got.at.Line != test.want {
			t.Errorf("%s: got %+v, want line %d", title, got, test.want)
		}
	}
}
