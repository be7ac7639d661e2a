package discover

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// An unknown flag is dropped together with its value.
func TestDropUnknownFlag(t *testing.T) {
	args := []string{"run", "--teeth=12", "--brake", "hard", "--oil=much"}
	for unknown, want := range map[string][]string{"brake": {"run", "--teeth=12", "--oil=much"}, "teeth": {"run", "--brake", "hard", "--oil=much"}, "wheel": args, "": args} {
		o := &Operator{Pod: agent.Pod{Args: args}}
		if dropped := o.DropUnknownFlag(unknown); !slices.Equal(o.Pod.Args, want) || len(dropped) != len(args)-len(want) {
			t.Errorf("%q: want the arguments %v, got %v without %v", unknown, want, o.Pod.Args, dropped)
		}
	}
}
