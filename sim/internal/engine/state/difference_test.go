package state

import "testing"

func TestDescribeChange(t *testing.T) {
	const one = "op ConfigMap c data: {a: x}"
	for _, tc := range []struct{ before, after, want string }{
		{one, "op ConfigMap c data: {a: z}", `ConfigMap c changes data.a: before "x", after "z"`},
		{one, "op ConfigMap c data: {a: x, b: z}", `ConfigMap c gets data.b: before none, after "z"`},
		{"op ConfigMap c data: {a: x, b: z}", one, `ConfigMap c loses data.b: before "z", after none`},
		{one, one + " | op Service s", "Service s: before absent, after present"},
		{one + " | op Service s", one, "Service s: before present, after absent"},
	} {
		found := differences(t, tc.before, tc.after)
		if len(found) != 1 || DescribeChange(found[0]) != tc.want {
			t.Errorf("want the one change %q, got %v", tc.want, found)
		}
	}
}
