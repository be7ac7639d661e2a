package operator

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// ProgramName is how stories call the operator.
const ProgramName = "operator"

// NoMore is the check that there are never more objects than are needed.
const NoMore = "no-more-than-needed"

// A Story is the life of one object, as a scenario. What forgets one event is healed by the
// next: so there is one for each thing that can happen to it.
type Story struct {
	Name   string
	Sample *Sample
	// Edit says that a user changes a field, which the server may refuse.
	Edit bool
	// Slow says that the API server is overloaded. Nothing else needs to be disturbed: what
	// writes the time of each look looks again because of it, once a look takes a second.
	Slow bool
	// First says that the object is made before those that it names.
	First bool
	// Changed says that a Secret or ConfigMap changes that the object names.
	Changed bool
	// Older is what the last release showed: today's sample is applied over it.
	Older *Older
	// Like is a story that has to come to the same end.
	Like *Story
	// Project is how the project's file calls the operator's tree, if there is one: then it names
	// the kinds, too, and the story need not.
	Project string

	// Without are checks that fail although nothing is disturbed. What else goes wrong is searched
	// for without them.
	Without []string

	// What undisturbed runs say: the objects that are there at the end, as far as they always
	// are, how many there were at most, and what is made again and again.
	Ends   []map[string]any
	AtMost []check.Bound
	Steady []check.KeepsMaking

	// Every is how often something is done again and again, if its object has a schedule.
	Every time.Duration

	events func() []map[string]any // after the object was created, if there are any
	of     *Operator
}

// Stories are those of all samples. Those in which one is only made come first: there most is
// done, and so most goes wrong.
func (o *Operator) Stories() []*Story {
	var made, lived, referring []*Story
	for i := range o.Samples {
		m, l, r := o.Lives(&o.Samples[i])
		made, lived, referring = append(made, m...), append(lived, l...), append(referring, r...)
	}
	return slices.Concat(made, lived, referring)
}

// Lives are the stories of a sample: those in which it is only made, those in which more happens to
// it, and those of samples that name a Secret or ConfigMap besides.
func (o *Operator) Lives(sample *Sample) (made, lived, referring []*Story) {
	kinds := slices.Concat(o.Kinds, o.plain)
	if sample.later != nil {
		kinds = append(kinds, *sample.later)
	}
	kind := kinds[slices.IndexFunc(kinds, func(k Object) bool { return of(k, sample.Object) })]
	name := o.call(sample)
	every := time.Duration(0)
	if spec, _ := sample.Object.Object["spec"].(map[string]any); eachMinute(spec) { // what is due once an hour is not seen in minutes
		every = time.Minute
		sample.Before.eachMinute()
	}
	story := func(what string, events func() []map[string]any) *Story {
		return &Story{Name: name + "-" + what, Sample: sample, events: events, Every: every, of: o}
	}
	add := func(what string, events func() []map[string]any) *Story {
		lived = append(lived, story(what, events))
		return lived[len(lived)-1]
	}
	one := func(event func() map[string]any) func() []map[string]any {
		return func() []map[string]any { return []map[string]any{event()} }
	}
	created, slowly := story("created", nil), story("created-slowly", nil)
	slowly.Slow = true
	add("restarted", one(func() map[string]any {
		return map[string]any{"name": "restarted", "at": "2m", "restart": sample.Process()}
	})).Like = created
	first := add("created-first", nil)
	first.First, first.Like = true, created
	add("reference-changed", func() []map[string]any { return changes(&kind, sample) }).Changed = true
	add("deleted", one(sample.deletion))
	add("recreated", func() []map[string]any { return again(&kind, sample) })
	if sample.Before != nil {
		add("upgraded", one(sample.upgrade)).Older = sample.Before
	}
	for _, e := range edits(kind, sample.Object) {
		add(strings.ToLower(e.name)+"-changed", one(func() map[string]any {
			return map[string]any{"name": "changed", "at": "2m", "patch": named(sample, map[string]any{"merge": map[string]any{"spec": map[string]any{e.field: e.value}}})}
		})).Edit = true
	}
	for _, other := range sample.referring(kind) {
		field := strings.ToLower(other.Field[strings.LastIndex(other.Field, ".")+1:])
		created := &Story{Name: name + "-" + field + "-created", Sample: other, Every: every, of: o}
		referring = append(referring, created, &Story{Name: name + "-" + field + "-created-first", Sample: other, Every: every, First: true, Like: created, of: o})
	}
	return []*Story{created, slowly}, lived, referring
}

// call is how stories call an example: as its kind is called, and its group, if several have such a kind.
func (o *Operator) call(s *Sample) string {
	name := strings.ToLower(s.GetKind())
	if slices.ContainsFunc(o.Samples, func(other Sample) bool {
		return other.GetKind() == s.GetKind() && other.GroupVersionKind().Group != s.GroupVersionKind().Group
	}) {
		name += "-" + strings.ReplaceAll(s.GroupVersionKind().Group, ".", "-")
	}
	return name
}

// Plain says that nothing happens but that the object is made.
func (s *Story) Plain() bool { return s.events == nil && !s.First && !s.Slow }

// Empty says that a story has nothing to tell that others do not.
func (s *Story) Empty() bool {
	return s.First && !slices.ContainsFunc(s.Sample.With, s.Sample.names) || s.Changed && s.Sample.read() == nil
}

// named is what an event says of an object, with its name and its kind.
func named(s *Sample, more map[string]any) map[string]any {
	all := map[string]any{"apiVersion": s.GetAPIVersion(), "kind": s.GetKind(), "name": s.key()}
	maps.Copy(all, more)
	return all
}

func (s *Sample) key() string {
	if s.Cluster {
		return s.GetName()
	}
	return s.namespace() + "/" + s.GetName()
}

func (s *Sample) deletion() map[string]any {
	return map[string]any{"name": "deleted", "at": "2m", "delete": named(s, nil)}
}

// read is a Secret or a ConfigMap that the object names, or nil.
func (s *Sample) read() *Object {
	i := slices.IndexFunc(s.With, func(o Object) bool {
		data, _ := o.Object["data"].(map[string]any)
		return len(data) > 0 && s.names(o)
	})
	if i < 0 {
		return nil
	}
	return &s.With[i]
}

// changes has a user write something else into it, as who renews a password: after the object is
// there, however late that is.
func changes(kind *Object, s *Sample) []map[string]any {
	other := s.read()
	if other == nil {
		return nil
	}
	data, _ := other.Object["data"].(map[string]any)
	value := "changed"
	if other.GetKind() == "Secret" {
		value = base64.StdEncoding.EncodeToString([]byte(value))
	}
	merge := map[string]any{"data": map[string]any{slices.Min(slices.Collect(maps.Keys(data))): value}}
	return []map[string]any{{
		"name": "changed", "when": expression(kind, s) + " != null", "after": "90s",
		"patch": named(&Sample{Object: *other}, map[string]any{"merge": merge}),
	}}
}

// again has the object deleted, and made again as soon as it is gone.
func again(kind *Object, s *Sample) []map[string]any {
	const mark = "deletion-began"
	return []map[string]any{
		{"at": "2m", "apply": map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": mark, "namespace": "default"}}},
		s.deletion(),
		{
			"name": "again", "when": fmt.Sprintf("%s == null && configmap(%q) != null", expression(kind, s), "default/"+mark),
			"after": "10ms", "apply": s.shown(),
		},
	}
}

// expression reads the object of a sample.
func expression(kind *Object, s *Sample) string {
	return fmt.Sprintf("object(%q, %q)", kind.GetName(), s.key())
}

// YAML is the story as a file in a folder beside "crds" and "fixtures".
func (s *Story) YAML() ([]byte, error) {
	others, within, created, after, until := "20s", "25s", "30s", "31s", "5m"
	if s.Slow { // whoever starts needs as many seconds as it has questions, and its webhooks are down until then
		others, within, created, after, until = "80s", "88s", "96s", "104s", "8m"
	}
	sample, objects := s.Sample.shown(), s.Sample.given()
	if s.Older != nil {
		sample["spec"] = s.Older.spec
	}
	stored := s.Older != nil && !s.Older.completed
	if stored {
		others, within, after, objects = "0s", "5s", "5s", append(objects, sample)
	}
	timeline, users := s.beside(others, within, after)
	if !stored {
		timeline = append(timeline, map[string]any{"name": "created", "at": created, "apply": sample})
	}
	timeline = append(timeline, users...)
	if s.events != nil {
		for _, event := range s.events() {
			timeline = append(timeline, event)
		}
	}
	expect := s.checks()
	given := map[string]any{
		"crds": []any{"../crds"}, "fixtures": []any{"installation"},
		"standIns": "cluster",
		// Examples and installations name Secrets that people make, or programs that do not run here.
		"pods": []any{map[string]any{"startWithout": []any{"*"}}},
	}
	if len(objects) > 0 {
		given["objects"] = objects
	}
	if s.Project != "" || len(s.of.Kinds) == 0 {
		delete(given, "crds")
	}
	if s.Sample.later != nil {
		later := map[string]any{"apiVersion": s.Sample.GetAPIVersion(), "kind": s.Sample.GetKind()}
		if given["later"] = []any{later}; s.Sample.Cluster {
			later["cluster"] = true
		}
	}
	for key, list := range s.of.Answers {
		given[key] = list
	}
	if s.Slow {
		given["settings"] = map[string]any{"kube-apiserver.latency": "1s"}
	}
	var text bytes.Buffer
	for _, part := range []map[string]any{ // in the order in which one reads it
		{"apiVersion": "vmreplay/v1alpha1", "kind": "Scenario", "metadata": map[string]any{"name": s.Name}},
		{"given": given},
		{"controllers": s.controllers()},
		{"timeline": timeline}, {"until": until}, {"expect": expect},
	} {
		lines, err := yaml.Marshal(part)
		if err != nil {
			return nil, err
		}
		text.Write(lines)
	}
	return text.Bytes(), nil
}

// beside makes the other objects of an example: before it, or after it those that only use it.
func (s *Story) beside(at, within, after string) (before, users []any) {
	for _, other := range s.Sample.With {
		event := map[string]any{"at": at, "apply": other.shown()}
		if slices.ContainsFunc(s.Sample.With, func(o Object) bool { return o.makes(other.namespace()) }) && !other.Cluster {
			event["at"] = within // the namespace, which is not there yet
		}
		switch named := s.Sample.names(other); {
		case s.First && named || s.Sample.makes(other.namespace()):
			event["at"] = "2m"
		case !named && (&Sample{Object: other}).names(s.Sample.Object):
			event["at"] = after
			users = append(users, event)
			continue
		}
		before = append(before, event)
	}
	return before, users
}

// controllers are the operator and what an installation starts beside it.
func (s *Story) controllers() []any {
	own := map[string]any{"name": ProgramName, "type": "tree"}
	if s.Project != "" && len(s.of.Beside) > 0 { // the file has several trees
		own = map[string]any{"name": ProgramName, "tree": s.Project}
	}
	all := []any{own}
	for _, p := range s.of.Beside {
		all = append(all, map[string]any{"name": p.Name, "tree": p.Name, "program": ProgramName, "variant": "none"})
	}
	return all
}

var (
	counted = []string{"observedGeneration", "generation", "uid", "managedFields", "creationTimestamp", "message"}
	moment  = regexp.MustCompile(`\d\d:\d\d:\d\d`)
	digits  = regexp.MustCompile(`^\d+$`)
	past    = regexp.MustCompile(`(?i)(histor(y|ies)|resourceVersions?)$`) // its own, and those of others
	// pem is a key or a certificate, also as a Secret has it.
	pem = regexp.MustCompile(`^(-----BEGIN|LS0tLS1CRUdJT)`)
	// address is one that a pod or a Service got from the cluster.
	address = regexp.MustCompile(`(?:^|[^\d.])(?:` + regexp.QuoteMeta(kubelet.PodNetwork) + `|10\.0\.)\d+\.\d+(?:$|[^\d./])`)
)

// Same is what several objects have in common. What tells the time, counts writes, says which states
// there were, is drawn, or is an address that the next pod gets, is left out: it depends on the order of events.
func Same(a, b any) (any, bool) {
	switch x := a.(type) {
	case map[string]any:
		y, _ := b.(map[string]any)
		both := map[string]any{}
		for key, value := range x {
			if common, ok := Same(value, y[key]); ok && !slices.Contains(counted, key) && !past.MatchString(key) && !isVersion(key, value) {
				both[key] = common
			}
		}
		return both, len(both) > 0
	case []any:
		if conditions := check.Conditions(x); len(conditions) > 0 {
			both := sameConditions(conditions, check.Conditions(b))
			return both, len(both) > 0
		}
		y, ok := b.([]any)
		if !ok || len(x) != len(y) || slices.ContainsFunc(x, isRecord) {
			return nil, false
		}
		y = check.Aligned(x, y)
		both := make([]any, len(x))
		for i := range x {
			if both[i], ok = Same(x[i], y[i]); !ok {
				return nil, false
			}
		}
		return both, len(x) > 0
	case string:
		return x, a == b && x != "" && !moment.MatchString(x) && !address.MatchString(x) && !pem.MatchString(x)
	}
	return a, a != nil && a == b
}

// isVersion says that a field has the version of an object, as "secretVersion: '25'".
func isVersion(key string, value any) bool {
	text, _ := value.(string)
	return strings.HasSuffix(strings.ToLower(key), "version") && digits.MatchString(text)
}

// isRecord says that an item of a list tells when something happened: how many there are of those
// depends on the order of events, too.
func isRecord(item any) bool {
	fields, _ := item.(map[string]any)
	for _, value := range fields {
		if text, _ := value.(string); moment.MatchString(text) {
			return true
		}
	}
	return false
}

// sameConditions are those that two objects have alike. The reason for one depends on the order
// of events.
func sameConditions(a, b map[string]map[string]any) (both []any) {
	for _, name := range slices.Sorted(maps.Keys(a)) {
		if status := a[name]["status"]; b[name]["status"] == status {
			both = append(both, map[string]any{"type": name, "status": status})
		}
	}
	return both
}
