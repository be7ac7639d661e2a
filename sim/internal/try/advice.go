package try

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

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/story"
)

// Configure is the topic of the stubs that belong in the project file.
const Configure Topic = "configure"

// A stubList holds entries of the project file by their key, such as "systems".
type stubList map[string][]map[string]any

// add adds an entry. If there is one for the same target, that gets the routes which it lacks.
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

// advise reports once what did not answer the operator, and collects the stubs that would.
func (s *session) advise(advice []sim.Advice) {
	for _, a := range advice {
		if key, entry := a.Stub(); key != "" {
			if s.coverage.stubs == nil {
				s.coverage.stubs = stubList{}
			}
			s.coverage.stubs.add(key, entry)
		}
		switch {
		case !s.firstTime([2]any{a.Kind, a.Subject}), a.Kind == sim.UnusedRBAC: // the operator sent no request at all
		case a.Kind == sim.ToleratedDenial:
			s.notify(RBAC, a.Problem())
		default:
			s.unanswered = true
			s.notify(Missing, s.adviceText(a))
		}
	}
}

// adviceText renders advice. A stub is left out, because reportStubs shows them all together.
func (s *session) adviceText(a sim.Advice) string {
	if key, _ := a.Stub(); key != "" {
		return a.Problem()
	}
	return a.Text("")
}

// proposedStubs returns the stubs that the session assumed, and empty ones for what stayed unanswered.
func (s *session) proposedStubs() stubList {
	all := stubList{}
	for key, entries := range s.operator.Stubs {
		for _, entry := range entries {
			if fields, is := entry.(map[string]any); is {
				all.add(key, fields)
			}
		}
	}
	for key, entries := range s.coverage.stubs {
		for _, entry := range entries {
			all.add(key, entry)
		}
	}
	return all
}

// stubsFile returns the project file that applies to the operator, which may not exist.
func (s *session) stubsFile() string {
	if s.tree != nil {
		return s.project.Path
	}
	return s.projectPath()
}

// checkStubsFile verifies before the search that Write can change the project file.
func (s *session) checkStubsFile() error {
	if !s.Write {
		return nil
	}
	if err := wholefile.Check(s.stubsFile()); err != nil {
		return fmt.Errorf("--write: %w", err)
	}
	return nil
}

// reportStubs shows the proposed stubs as one block of configuration, or with Write adds them to the project file.
func (s *session) reportStubs() error {
	stubs, path := s.proposedStubs(), s.stubsFile()
	if len(stubs) == 0 {
		return nil
	}
	existing, err := os.ReadFile(path)
	isNew := errors.Is(err, fs.ErrNotExist)
	if isNew {
		existing, err = []byte("apiVersion: "+story.APIVersion+"\nkind: Project\n"), nil
	}
	if s.Write && err == nil {
		if err = stubs.write(path, existing); err == nil {
			s.notifyf(Wrote, "the stubs to %s; give them the answers of a healthy system", path)
			return nil
		}
	}
	where := "write this into " + path
	if !isNew {
		where, existing = "add these entries to "+path, nil
	}
	block, failed := stubs.appendTo(existing)
	s.notify(Configure, where+" (try --write does), and fill in the answers", strings.Split(strings.TrimSpace(string(block)), "\n")...)
	if s.Write && err != nil {
		return fmt.Errorf("--write: %s: %w", path, err)
	}
	return failed
}

func (l stubList) write(path string, existing []byte) error {
	text, err := l.appendTo(existing)
	if err != nil {
		return err
	}
	return wholefile.Replace(path, text)
}

// appendTo adds the entries to a YAML document, which may be empty, and keeps its comments.
func (l stubList) appendTo(text []byte) ([]byte, error) {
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
	order := map[string]int{"port": 1, "routes": 2, "answer": 2, "stdout": 2, "text": 2}
	pairs := slices.Collect(slices.Chunk(entry.Content, 2))
	slices.SortStableFunc(pairs, func(a, b []*yaml.Node) int { return order[a[0].Value] - order[b[0].Value] })
	entry.Content = slices.Concat(pairs...)
	if routes := yamledit.Field(entry, "routes"); routes != nil {
		for _, route := range routes.Content {
			route.Style = yaml.FlowStyle
			arrange(route)
		}
	}
}
