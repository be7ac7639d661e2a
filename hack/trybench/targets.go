//go:build linux

package main

// A target is an operator with the flags of one invocation of try.
type target struct{ name, dir, flags string }

const (
	widgets = "fixtures/operator"
	webapp  = "fixtures/webapp"
)

// sizes are correct operators of three sizes: one on net/http, one on controller-runtime that only
// patches Nodes, and one whose children involve Kubernetes' own controllers.
var sizes = []target{
	{"small: Widget", widgets, "--budget 5 --histories 10 -- -mistake=none"},
	{"medium: NodeRule", webapp, "--kind NodeRule --budget 5 --histories 10"},
	large,
}

// large and tenfold differ only in their budgets.
var (
	large   = target{"large: WebApp", webapp, "--kind WebApp --budget 3 --histories 5"}
	tenfold = target{"large: WebApp", webapp, "--kind WebApp --budget 30 --histories 50"}
)

// mistakes returns the planted mistakes. They are searched with the default budget.
func mistakes() (all []target) {
	add := func(dir, flags string, names ...string) {
		for _, name := range names {
			all = append(all, target{name, dir, flags + " -- --mistake=" + name})
		}
	}
	add(widgets, "", "forgets", "stale", "hasty", "order", "spins", "half", "deaf")
	add(webapp, "--kind NodeRule", "node-error-dropped")
	add(webapp, "--kind WebApp", "conflict-event-dropped", "foreground", "unwatched-child", "renamed-child", "ignored-update", "missing-verb", "sticky-field", "nil-field")
	return all
}
