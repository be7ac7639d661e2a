//go:build linux

package main

import "time"

// A target is an operator with the flags of one invocation of try.
type target struct {
	name, flags string
	// dir is the operator's folder. If it is "", the operator is generated from shape.
	dir   string
	shape shape
}

const (
	widgets = "fixtures/examples/operator"
	webapp  = "fixtures/examples/webapp"
)

// sizes are correct operators of three sizes: one on net/http, one on controller-runtime that only
// patches Nodes, and one whose children involve Kubernetes' own controllers.
var sizes = []target{
	{name: "small: Widget", dir: widgets, flags: "--budget 5 --histories 10 -- -mistake=none"},
	{name: "medium: NodeRule", dir: webapp, flags: "--kind NodeRule --budget 5 --histories 10"},
	{name: "large: WebApp", dir: webapp, flags: "--kind WebApp --budget 3 --histories 5"},
}

// heavy are generated operators, each with one trait of the real operators that are slow to test. They get a time
// limit, as in a pull request.
var heavy = []target{
	{name: "600 fields", flags: timeLimit, shape: shape{fields: 600}},
	{name: "polls every second", flags: timeLimit, shape: shape{fields: 60, poll: time.Second}},
	{name: "patches a CRD of 2 MB", flags: timeLimit, shape: shape{fields: 60, crdBytes: 2e6}},
	{name: "large pod template", flags: timeLimit, shape: shape{fields: 60, largeTemplate: true}},
}

const timeLimit = "--for 30s"

// plain is the generated operator from which each of tenfold differs in one respect.
var (
	plain   = target{name: "60 fields, a poll every 50 s, a CRD of 100 kB", flags: everyField, shape: plainShape}
	tenfold = []target{
		{name: "fields", flags: "--budget 1 --histories 1000", shape: shape{fields: 10 * plainShape.fields, poll: plainShape.poll, crdBytes: plainShape.crdBytes}},
		{name: "poll rate", flags: everyField, shape: shape{fields: plainShape.fields, poll: plainShape.poll / 10, crdBytes: plainShape.crdBytes}},
		{name: "size of the CRD", flags: everyField, shape: shape{fields: plainShape.fields, poll: plainShape.poll, crdBytes: 10 * plainShape.crdBytes}},
		{name: "budget", flags: "--budget 10 --histories 1000", shape: plainShape},
	}
	plainShape = shape{fields: 60, poll: 50 * time.Second, crdBytes: 1e5}
)

// everyField allows enough histories to change every field of plain. With fewer, the cost would not depend on the fields.
const everyField = "--budget 1 --histories 100"

// mistakes returns the planted mistakes. They are searched with the default budget.
func mistakes() (all []target) {
	add := func(dir, flags string, names ...string) {
		for _, name := range names {
			all = append(all, target{name: name, dir: dir, flags: flags + " -- --mistake=" + name})
		}
	}
	add(widgets, "", "forgets", "stale", "hasty", "order", "spins", "half", "deaf")
	add(webapp, "--kind NodeRule", "node-error-dropped")
	add(webapp, "--kind WebApp", "conflict-event-dropped", "foreground", "unwatched-child", "renamed-child", "ignored-update", "missing-verb", "sticky-field", "nil-field")
	return all
}
