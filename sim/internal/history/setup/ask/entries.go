package ask

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/supply"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

const (
	// maxRoutes is how many requests to one system an entry lists.
	maxRoutes = 4
	// maxObjectLines is the longest object that an entry spells out.
	maxObjectLines = 30
)

// proposeStub sets the entry that answers a call.
func (e *evidence) proposeStub(q *render.Question, s *suspect) {
	stub := s.Stub
	for _, i := range slices.Backward(diagnose.Requests(diagnose.Processes(e.subject.Operator), e.run.Trace, stub)) { // the last one has failed
		if p := e.run.Trace.Steps[i].Point; s.guess != "" && p.Verb == engine.VerbCall { // a guessed stub has no routes of its own
			if route := (run.Route{Keyword: strings.ToLower(p.Detail), Target: p.Object}); !slices.Contains(stub.Routes, route) {
				stub.Routes = append(stub.Routes, route)
			}
		}
	}
	stub.Routes = stub.Routes[:min(len(stub.Routes), maxRoutes)]
	if q.Key, q.Entry = stub.Stub(); q.Key == "" && s.line == 0 {
		q.Notes = append(q.Notes, stub.Problem())
		return
	}
	routes, _ := q.Entry["routes"].([]any)
	for _, route := range routes {
		route.(map[string]any)["answer"] = operator.Blank
	}
	for _, name := range []string{"stdout", "text"} {
		if q.Entry[name] != nil {
			q.Entry[name] = operator.Blank
		}
	}
	if len(routes) > 0 {
		q.Notes = append(q.Notes, "answer is the response: a text, or YAML that is sent as JSON. A route may have a status, and * matches a part of its request. "+
			"Add the routes that follow too; see: vmreplay explain systems")
	}
	q.Notes = append(q.Notes, "if fixed answers are not enough, use records or applications (see vmreplay explain), or replace the Go function that makes the call, with vmreplay fake")
}

// proposeObject sets the entry that supplies an object, with blanks for its data, its status or its labels.
func (e *evidence) proposeObject(q *render.Question, s *suspect) {
	q.Entry = map[string]any{"object": operator.Blank}
	q.Notes = append(q.Notes, "add the objects that it refers to as well; {object: PATH} adds all the objects of a file")
	o, object := e.subject.Operator, s.object
	if kind, served := o.KindCalled(s.Kind); object == nil && served {
		supplies, _ := o.Supplies(e.sample, discover.Want{Kind: kind, Namespace: s.Namespace, Name: s.Name, Selector: s.Selector}) // without one, the whole object is a blank
		if len(supplies) > 0 {
			object = &supplies[0].Object
		}
	}
	if object == nil {
		return
	}
	content := object.Manifest()
	content["metadata"] = identityOf(content)
	switch {
	case object.HoldsData():
		delete(content, "data")
		content[map[string]string{"Secret": "stringData", "ConfigMap": "data"}[s.Kind]] = e.blankData(object)
	case content["spec"] == nil && content["status"] == nil: // such as a Namespace
		content["metadata"].(map[string]any)["labels"] = operator.Blank
	default:
		content["status"] = operator.Blank
	}
	if strings.Count(toYAML(content), "\n") > maxObjectLines {
		content["spec"] = operator.Blank
	}
	q.Entry["object"] = content
}

// identityOf returns the metadata that a user writes.
func identityOf(content map[string]any) map[string]any {
	metadata, _ := content["metadata"].(map[string]any)
	kept := map[string]any{}
	for _, name := range []string{"name", "namespace", "labels"} {
		if metadata[name] != nil {
			kept[name] = metadata[name]
		}
	}
	return kept
}

// blankData returns a blank for each key of a Secret or ConfigMap. The keys that the operator's code looks up replace
// those of a placeholder, and those that the error names are the likeliest of them.
func (e *evidence) blankData(o *objects.RepositoryObject) any {
	keys := supply.DataKeys(e.subject.Code, e.run)
	if named := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !e.words[key] }); len(named) > 0 {
		keys = named
	}
	if o.From != "" || len(keys) == 0 {
		keys = slices.AppendSeq(keys, maps.Keys(o.Data()))
	}
	if len(keys) == 0 {
		return operator.Blank
	}
	data := map[string]any{}
	for _, key := range keys {
		data[key] = operator.Blank
	}
	return data
}

// place says where the entry goes, and renders it with the lines that the project file lacks.
func (e *evidence) place(q *render.Question) {
	if q.File = e.subject.Project.Path; q.File == "" {
		q.File = e.subject.ProjectPath()
	}
	if q.Replaces > 0 && slices.Contains([]diagnose.ReadType{diagnose.Argument, diagnose.Object, diagnose.Call}, diagnose.ReadType(q.Type)) { // such an answer may hold further inputs
		q.Entry, q.Where = nil, fmt.Sprintf("correct your answer at %s:%d", q.File, q.Replaces)
	}
	if q.Entry == nil {
		q.Key = ""
		return
	}
	q.Lines = toYAML(map[string]any{q.Key: []any{q.Entry}})
	_, entry, _ := strings.Cut(q.Lines, "\n")
	text, _ := os.ReadFile(q.File) // the file has been loaded, or else does not exist
	switch doc, err := yamledit.Parse(text); {
	case len(text) == 0 || err != nil:
		q.Where, q.Lines = "write these lines into "+q.File, fmt.Sprintf("apiVersion: %s\nkind: %s\n%s", scenario.APIVersion, project.Kind, q.Lines)
	case q.Replaces > 0:
		q.Where, q.Lines = fmt.Sprintf("put this entry in the place of the one at %s:%d", q.File, q.Replaces), entry
	case yamledit.Field(doc.Root, q.Key) != nil:
		q.Where, q.Lines = fmt.Sprintf("add this entry to the list %s in %s", q.Key, q.File), entry
	default:
		q.Where = "add these lines to " + q.File
	}
	q.Where += ", and replace " + operator.Blank
}

// toYAML renders a value. The blanks of a mapping come after the fields that say what they are for.
func toYAML(value any) string {
	var root yaml.Node
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	_ = root.Encode(value) // cannot fail, here and below: the value holds only JSON
	moveBlanksLast(&root)
	_ = encoder.Encode(&root)
	return text.String()
}

func moveBlanksLast(n *yaml.Node) {
	if n.Kind == yaml.MappingNode {
		var others, blanks []*yaml.Node
		for pair := range slices.Chunk(n.Content, 2) {
			if pair[1].Value == operator.Blank || pair[0].Value == "data" {
				blanks = append(blanks, pair...)
			} else {
				others = append(others, pair...)
			}
		}
		n.Content = slices.Concat(others, blanks)
	}
	for _, child := range n.Content {
		moveBlanksLast(child)
	}
}
