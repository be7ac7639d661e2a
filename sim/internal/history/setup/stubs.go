package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Stubs keeps track of the operator's requests that nothing answered, and proposes the stubs that would.
type Stubs struct {
	Log     *render.Log
	Subject *OperatorUnderTest
	// Write makes Report add the proposed stubs to the project file.
	Write bool

	// missing holds an empty stub for each unanswered request.
	missing stubList
	// capabilities holds those that the advice has called missing.
	capabilities capability.MissingSet
}

// MissingCapabilities returns what the operator's binaries lack.
func (s *Stubs) MissingCapabilities() capability.MissingSet { return s.capabilities }

// A stubList holds entries of the project file by their key, such as "systems".
type stubList map[string][]map[string]any

// add adds an entry. If the list has an entry for the same target, such as a host, that entry gets the new routes instead.
func (l stubList) add(key string, entry map[string]any) {
	i := slices.IndexFunc(l[key], func(known map[string]any) bool { return sameExcept(known, entry, "routes", "stdout", "text") })
	if i < 0 {
		l[key] = append(l[key], maps.Clone(entry))
		return
	}
	added, _ := entry["routes"].([]any)
	for _, route := range added {
		routes, _ := l[key][i]["routes"].([]any)
		if !slices.ContainsFunc(routes, func(known any) bool { return sameExcept(known, route, "answer") }) {
			l[key][i]["routes"] = slices.Concat(routes, []any{route})
		}
	}
}

func (l stubList) addAll(stubs discover.StubEntries) {
	for key, entries := range stubs {
		for _, entry := range entries {
			if fields, is := entry.(map[string]any); is {
				l.add(key, fields)
			}
		}
	}
}

// sameExcept reports whether two mappings are equal without some keys.
func sameExcept(a, b any, keys ...string) bool {
	without := func(value any) map[string]any {
		fields, _ := value.(map[string]any)
		fields = maps.Clone(fields)
		maps.DeleteFunc(fields, func(key string, _ any) bool { return slices.Contains(keys, key) })
		return fields
	}
	return reflect.DeepEqual(without(a), without(b))
}

// Advise reports once what did not answer the operator, and collects the stubs that would.
func (s *Stubs) Advise(advice []run.Advice) {
	for _, a := range advice {
		if key, entry := a.Stub(); key != "" {
			if s.missing == nil {
				s.missing = stubList{}
			}
			s.missing.add(key, entry)
		}
		if a.Kind == run.MissingCapability {
			s.capabilities = s.capabilities.With(capability.Capability(a.Subject))
		}
		switch {
		case !s.Log.FirstTime([2]any{a.Kind, a.Subject}), a.Kind == run.UnusedRBAC: // the operator sent no request at all
		case a.Kind == run.ToleratedDenial:
			s.Log.Notify(render.RBAC, a.Problem())
		default:
			s.Log.Notify(render.Missing, s.adviceText(a))
		}
	}
}

// adviceText renders advice. A stub is left out, because Report shows them all together.
func (s *Stubs) adviceText(a run.Advice) string {
	if key, _ := a.Stub(); key != "" {
		return a.Problem()
	}
	return a.Text("")
}

// proposed returns the stubs that were guessed, and empty stubs for the requests that stayed unanswered.
func (s *Stubs) proposed() stubList {
	all := stubList{}
	all.addAll(s.Subject.Operator.Stubs)
	for key, entries := range s.missing {
		for _, entry := range entries {
			all.add(key, entry)
		}
	}
	return all
}

// file returns the project file that applies to the operator, which may not exist.
func (s *Stubs) file() string {
	if s.Subject.Tree != nil {
		return s.Subject.Project.Path
	}
	return s.Subject.ProjectPath()
}

// CheckFile verifies before the search that Write can change the project file.
func (s *Stubs) CheckFile() error {
	if !s.Write {
		return nil
	}
	if err := wholefile.Check(s.file()); err != nil {
		return fmt.Errorf("--write: %w", err)
	}
	return nil
}

// Report shows the proposed stubs as one block of configuration, or with Write adds them to the project file.
func (s *Stubs) Report() error {
	stubs, path := s.proposed(), s.file()
	if len(stubs) == 0 {
		return nil
	}
	existing, err := os.ReadFile(path)
	isNew := errors.Is(err, fs.ErrNotExist)
	if isNew {
		existing, err = []byte("apiVersion: "+scenario.APIVersion+"\nkind: Project\n"), nil
	}
	if s.Write && err == nil {
		if err = stubs.write(path, existing); err == nil {
			s.Log.Notifyf(render.Wrote, "the stubs to %s; give them the answers of a healthy system", path)
			return nil
		}
	}
	where := "write this into " + path
	if !isNew {
		where, existing = "add these entries to "+path, nil
	}
	block, failed := stubs.appendTo(existing, "")
	s.Log.Send(render.Notice{
		Topic: render.Configure, Text: where + " (try --write does), and fill in the answers", Details: strings.Split(strings.TrimSpace(string(block)), "\n"),
		Brief: "try --write adds the proposed stubs to " + path,
	})
	if s.Write && err != nil {
		return fmt.Errorf("--write: %s: %w", path, err)
	}
	return failed
}

func (l stubList) write(path string, existing []byte) error {
	text, err := l.appendTo(existing, "guessed by vmreplay; review it")
	if err != nil {
		return err
	}
	return wholefile.Replace(path, text)
}

// appendTo adds the entries to a YAML document, which may be empty, and keeps its comments. Each entry gets the comment.
func (l stubList) appendTo(text []byte, comment string) ([]byte, error) {
	root := &yaml.Node{Kind: yaml.MappingNode}
	doc := &yamledit.Document{Node: yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{root}}, Root: root}
	if len(text) > 0 {
		var err error
		if doc, err = yamledit.Parse(text); err != nil {
			return nil, err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(l)) {
		added := &yaml.Node{Kind: yaml.MappingNode}
		yamledit.Set(added, key, l[key], "")
		for _, entry := range yamledit.Field(added, key).Content {
			arrange(entry)
			entry.HeadComment = comment
		}
		switch list := yamledit.Field(doc.Root, key); {
		case list != nil && list.Kind == yaml.SequenceNode:
			list.Content, list.Style = append(list.Content, added.Content[1].Content...), 0
		default:
			yamledit.Delete(doc.Root, key)
			doc.Root.Content = append(doc.Root.Content, added.Content...)
		}
	}
	return doc.Bytes()
}

// arrange makes an entry easy to read: what it matches comes first, and each route has one line.
func arrange(entry *yaml.Node) {
	order := map[string]int{"name": -1, "port": 1, "routes": 2, "answer": 2, "stdout": 2, "text": 2}
	pairs := slices.Collect(slices.Chunk(entry.Content, 2))
	slices.SortStableFunc(pairs, func(a, b []*yaml.Node) int { return order[a[0].Value] - order[b[0].Value] })
	entry.Content = slices.Concat(pairs...)
	if routes := yamledit.Field(entry, "routes"); routes != nil {
		for _, route := range routes.Content {
			route.Style = yaml.FlowStyle
			arrange(route)
			quoteExpressions(route)
		}
	}
}

// quoteExpressions writes the texts below a node that hold single quotes, as CEL does, in double quotes.
func quoteExpressions(n *yaml.Node) {
	if strings.Contains(n.Value, "'") {
		n.Style = yaml.DoubleQuotedStyle
	}
	for _, child := range n.Content {
		quoteExpressions(child)
	}
}
