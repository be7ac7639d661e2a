package rootcause

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const failingProgram = `package main

func keeps() error {
	err := wraps()
	writeStatus()
	return err
}

func goesOn() error {
	_ = wraps()
	return update()
}

func wraps() error {
	if err := parse(); err != nil {
		return fmt.Errorf("parsing: %w", err)
	}
	return nil
}

func parse() error {
	if schedule == "" {
		return errors.New("empty")
	}
	return nil
}
`

func TestAnErrorIsFollowedToItsStart(t *testing.T) {
	const name = "main.go"
	file := source.Parse(name, []byte(failingProgram))
	written := source.Waypoints(source.Positions, file.File, file.Text, name)
	l := &listing{byStart: map[frame]*routine{}, byName: map[string][]*routine{}}
	l.add(file, name, written)
	for title, test := range map[string]struct {
		lines []int
		want  int
	}{
		"wrapped":                           {[]int{14, 21, 22, 23, 15, 16}, 23},
		"returned after the status":         {[]int{3, 14, 21, 22, 23, 15, 16, 6}, 23},
		"dropped, and a later call returns": {[]int{9, 14, 21, 22, 23, 15, 16, 11}, 11},
	} {
		var path []visit
		for _, line := range test.lines {
			i := slices.IndexFunc(written, func(w source.Waypoint) bool { return w.Line == line })
			path = append(path, visit{Waypoint: &written[i].Waypoint})
		}
		if got := path[l.originOf(&program{}, path, len(path)-1)].Line; got != test.want {
			t.Errorf("%s: got line %d, want %d", title, got, test.want)
		}
	}
}
