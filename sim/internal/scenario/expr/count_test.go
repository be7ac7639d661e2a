package expr

import "testing"

// A crowd has many pods, and counts how often they are listed.
type crowd struct {
	objects
	lists int
}

func (*crowd) Count(string) int { return 10_000 }

func (c *crowd) Objects(string) []map[string]any {
	c.lists++
	return nil
}

// A check is evaluated after each write, so one that listed all objects would make a run quadratic.
func TestASizeListsNoObjects(t *testing.T) {
	for _, source := range []string{`pods().size() == 10000`, `size(pods()) > 9999`, `pods().size() + nodes().size() == 20000`} {
		program, err := testEnv(t).Compile(source)
		if err != nil {
			t.Fatal(err)
		}
		world := &crowd{}
		if holds, err := program.Eval(world); !holds || err != nil || world.lists > 0 {
			t.Errorf("%s: want true without a list, got %v, error %v, after %d lists", source, holds, err, world.lists)
		}
	}
}
