package cause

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

func mutates() error {
	err := createOrUpdate(func() error {
		return parse()
	})
	if err != nil {
		return fmt.Errorf("updating: %w", err)
	}
	return nil
}

func checks() error {
	err := createOrUpdate(func() error {
		if err := parse(); err != nil {
			return fmt.Errorf("parsing: %w", err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("updating: %w", err)
	}
	return nil
}

func creates() error {
	if isNew {
		if err := parse(); err != nil {
			return fmt.Errorf("creating: %w", err)
		}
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
		"wrapped":                              {[]int{14, 21, 22, 23, 15, 16}, 23},
		"passed on by a closure":               {[]int{28, 29, 30, 21, 22, 23, 32, 33}, 23},
		"wrapped in a closure":                 {[]int{38, 39, 21, 22, 23, 40, 41, 45, 46}, 23},
		"wrapped in a nested block":            {[]int{51, 52, 21, 22, 23, 53, 54}, 23},
		"kept in a variable, and not followed": {[]int{3, 14, 21, 22, 23, 15, 16, 6}, 6},
		"dropped, and a later call returns":    {[]int{9, 14, 21, 22, 23, 15, 16, 11}, 11},
	} {
		var path []visit
		for _, line := range test.lines {
			i := slices.IndexFunc(written, func(w source.Waypoint) bool { return w.Line == line })
			path = append(path, visit{Waypoint: &written[i].Waypoint})
		}
		if got := path[l.originOf(path, len(path)-1)].Line; got != test.want {
			t.Errorf("%s: got line %d, want %d", title, got, test.want)
		}
	}
}
