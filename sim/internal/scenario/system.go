package scenario

import (
	"cmp"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A System is a stub for an external service that controllers call.
type System struct {
	Host    string // may contain the wildcard *
	Service string `json:",omitempty"`
	Match   string `json:",omitempty"`
	Port    int    `json:",omitempty"`
	Routes  []Route
	Records []Records
	Pos     Pos
}

// Target returns the addresses at which the stub answers.
func (s *System) Target() Target { return Target{s.Host, s.Service, s.Match, s.Port} }

// A Target names the addresses of a stub or an application. One of Host, Service and Match is set.
type Target struct {
	Host    string // a host name with an optional port; may contain the wildcard *
	Service string // the name of a Service; may contain the wildcard *
	Match   string // a label selector for pods
	Port    int    // the port of the Service or of the pods; 0 for any
}

func (d *document) target(host, service, match *string, port *int) syntax.Fields {
	return syntax.Fields{
		d.Name("host", "the host name, in which * matches any text: \"*.queues.svc:15672\"; without a port, every port matches", host, d.isHost),
		d.Text("service", "the name of a Service in any namespace, in which * matches any text; it covers the Service's DNS names and its cluster IP", service),
		d.Selector("match", "selects pods; it covers their IP addresses, their DNS names and the Services in front of them, while they run", match),
		d.Number("port", "the port of the Service or of the pods; by default, every port matches", port, 1, 65535),
	}
}

func targetRules() []syntax.Rule {
	return []syntax.Rule{syntax.ExactlyOne("where it answers", "host", "service", "match"), syntax.GoesWith("port", "service", "match")}
}

// A Route is a fixed response to matching requests.
type Route struct {
	Method, Path string // in Path, * matches one path segment, or any text in an SQL statement or Redis command
	Status       int
	Header       map[string]string
	Answer       any // the response body: nil for none; a string is sent as is, anything else as JSON
	Pos          Pos
	Optional     bool `json:",omitempty"` // no warning is given if nothing uses the stub
}

// Records is a REST collection that a System stores below a path.
type Records struct {
	Path, Name string
	Key        string        // the field that identifies a record
	List       string        // the field that wraps a list response; "" for a bare list
	Late       time.Duration // the time until a write is visible to reads
	Pos        Pos
	Optional   bool `json:",omitempty"` // no warning is given if nothing uses the stub
}

// methods lists the keywords that select a route's method or protocol.
var methods = []string{"get", "post", "put", "patch", "delete", "head", "grpc", "sql", "redis"}

const pathText = "the path; * matches one segment"

// methodTexts describes the methods that do not take an HTTP path.
var methodTexts = map[string]string{
	"grpc":  "a gRPC method such as /shop.Catalog/Find; answer is the response message as JSON, or a list of messages for a stream",
	"sql":   "an SQL statement, in which * matches any text; answer is a row or a list of rows",
	"redis": "a command in the Redis protocol, in which * matches any text: \"INFO *\"; without answer the reply is OK, or nil if status is 404",
}

func (d *document) systems(to *[]System) syntax.Field {
	return syntax.List(d.Reader, "systems", "stubs for the external services that controllers call, such as a cloud API, a queue, a database or an application in a pod", to, func(s *System) syntax.Mapping {
		return syntax.Mapping{What: "the system", At: &s.Pos, Rules: targetRules(), Fields: append(d.target(&s.Host, &s.Service, &s.Match, &s.Port),
			syntax.List(d.Reader, "routes", "fixed responses", &s.Routes, d.route),
			syntax.List(d.Reader, "records", "REST collections that the stub stores: POST and PUT write, PATCH merges, GET reads one record or all, and DELETE removes", &s.Records, d.records),
		)}
	}).Explained(
		`A program that runs its own main function reaches the stubs over HTTP, HTTPS, gRPC, the Redis protocol, and database/sql with any driver. A binding reaches them over HTTP by using Env.Systems as its client's transport. Like API requests, these calls are decision points: a search can delay them, reject them, or drop their response. Routes take precedence over records. For answers that depend on earlier requests, see applications. A host that is not listed may belong to another program in the run, which serves HTTP and gRPC at the addresses of its Services. Connections to all other hosts are refused, and the report lists them. Each record is an object of kind Record named NAME/KEY, with its content under "data", so expressions can read it, the timeline can patch it, and stages can update it.`,
		`given:
  systems:
    - host: cloud.example
      routes:
        - {get: /v1/quota, answer: {instances: 10}}
      records:
        - {path: /v1/instances, name: instances, readDelay: 5s}
    - host: db.default.svc:3306
      routes:
        - {sql: "SELECT name FROM users*", answer: [{name: root}]}
        - {sql: "*"}
    - match: app=cache
      port: 6379
      routes: [{redis: "INFO *", answer: "role:master"}, {redis: "*"}]
    - {service: "runner-*", routes: [{get: /v1/status}]}`)
}

func (d *document) optionalStub(to *bool) syntax.Field {
	return d.Bool("optional", "a run need not use this entry; without this, an unused entry gets a warning", to)
}

func (d *document) isHost(name syntax.Name) {
	if strings.Contains(name.Text, "/") {
		d.Errorf(name.Pos, "expected a host name like cloud.example, found %q: paths belong under routes or records", name.Text)
	}
}

func (d *document) route(r *Route) syntax.Mapping {
	r.Status = 200
	fields := syntax.Fields{}
	for _, method := range methods {
		fields = append(fields, d.Name(method, cmp.Or(methodTexts[method], pathText), new(string), func(path syntax.Name) {
			r.Method, r.Path = strings.ToUpper(method), path.Text
			if !protocol.IsText(r.Method) {
				d.isPath(path)
			}
		}))
	}
	fields = append(fields,
		d.Number("status", "the HTTP status; defaults to 200. gRPC clients get the equivalent code, and SQL and Redis clients get an error for 400 and above", &r.Status, 100, 599),
		d.TextsByName("header", "HTTP response headers: {ETag: \"1\"}", &r.Header),
		d.optionalStub(&r.Optional),
		d.Value("answer", "the response body; a string is sent as is, anything else as JSON", &r.Answer))
	return syntax.Mapping{What: "the route", At: &r.Pos, Fields: fields, Rules: []syntax.Rule{syntax.ExactlyOne("which request it matches", methods...)}}
}

func (d *document) records(r *Records) syntax.Mapping {
	r.Key = "name"
	return syntax.Mapping{What: "the records", At: &r.Pos, Fields: syntax.Fields{
		d.Name("path", "the path of the collection: /v1/instances contains /v1/instances/a", &r.Path, d.isPath).Needed(),
		d.Text("name", "the name of the collection in expressions: instances for record(\"instances/a\")", &r.Name).Needed(),
		d.Text("key", "the field that identifies a record in paths; defaults to \"name\". A POST without it gets a generated value", &r.Key),
		d.Text("list", "the field that wraps the records in a list response; by default the response is a bare list", &r.List),
		d.Duration("readDelay", "the time until a write is visible to reads", &r.Late, 0),
		d.optionalStub(&r.Optional),
	}}
}

func (d *document) isPath(path syntax.Name) {
	if path.Text != "" && !strings.HasPrefix(path.Text, "/") {
		d.Errorf(path.Pos, "expected a path that begins with /, found %q", path.Text)
	}
}
