package story

import (
	"cmp"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A System is somebody else than the API server who answers requests.
type System struct {
	Host    string // may have a *
	Routes  []Route
	Records []Records
	Pos     Pos
}

// A Route is one answer that is always the same.
type Route struct {
	Method, Path string // the path may have a * for a part, a statement or command for any text
	Status       int
	Header       map[string]string
	Answer       any // nil for none, a text as it is, all else as JSON
	Pos          Pos
}

// Records are what a system remembers below a path.
type Records struct {
	Path, Name string
	Key        string        // the field that a record is found by
	List       string        // the field of the answer that has all; "" for a plain list
	Late       time.Duration // until a change is seen
	Pos        Pos
}

// methods are those of routes.
var methods = []string{"get", "post", "put", "patch", "delete", "head", "grpc", "sql", "redis"}

const pathText = "the path, where * stands for one part of it"

// methodTexts explain what has no path of HTTP.
var methodTexts = map[string]string{
	"grpc":  "a method of gRPC, such as /shop.Catalog/Find; the answer is its message as JSON, or a list of them for a stream",
	"sql":   "a statement for a database, where * stands for any text; the answer has a row, or a list of rows",
	"redis": "a command for Redis, or for who speaks its protocol, where * stands for any text: \"INFO *\"; without an answer it is OK, and with nothing but the status 404 there is no value",
}

func (d *document) systems(to *[]System) syntax.Field {
	return syntax.List(d.Reader, "systems", "who else answers requests of the controllers: a cloud, a queue, a database, the API of what runs in pods", to, func(s *System) syntax.Mapping {
		return syntax.Mapping{What: "the system", At: &s.Pos, Fields: syntax.Fields{
			d.Name("host", "its name, where * stands for any part: \"*.queues.svc:15672\"; without a port, any is meant", &s.Host, d.isHost).Needed(),
			syntax.List(d.Reader, "routes", "answers that are always the same", &s.Routes, d.route),
			syntax.List(d.Reader, "records", "what it remembers below a path: POST and PUT write, PATCH merges, GET reads one or all, DELETE forgets", &s.Records, d.records),
		}}
	}).Explained(
		`Requests reach these systems from a program's own main function: by HTTP and HTTPS, by gRPC, by the protocol of Redis, and by database/sql with any driver. HTTP does so from whoever takes Env.Systems as the transport of his client, too. They are decisions like API requests: a search has them late, refused, or lost after they took effect. Routes come before records. A host that is not here may be another program of the run, which answers by HTTP and gRPC at the addresses that its services name; all others refuse, and the report lists them. Records are objects of the kind Record, called NAME/KEY, with the data below "data": conditions read them, the timeline can patch them, and stages make them ready after a while.`,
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
    - host: "*:6379"
      routes: [{redis: "INFO *", answer: "role:master"}, {redis: "*"}]`)
}

func (d *document) isHost(name syntax.Name) {
	if strings.Contains(name.Text, "/") {
		d.Errorf(name.Pos, "expected the name of a host, like cloud.example, found %q: paths stand under routes and records", name.Text)
	}
}

func (d *document) route(r *Route) syntax.Mapping {
	r.Status = 200
	fields := syntax.Fields{}
	for _, method := range methods {
		fields = append(fields, d.Name(method, cmp.Or(methodTexts[method], pathText), new(string), func(path syntax.Name) {
			r.Method, r.Path = strings.ToUpper(method), path.Text
			if !lockstep.IsText(r.Method) {
				d.isPath(path)
			}
		}))
	}
	fields = append(fields,
		d.Number("status", "of the answer; without it, 200. Who calls by gRPC gets the code that stands for it, by SQL or as Redis an error from 400 on", &r.Status, 100, 599),
		d.TextsByName("header", "more of the answer by HTTP: {ETag: \"1\"}", &r.Header),
		d.Value("answer", "the answer: a text as it is, all else as JSON", &r.Answer))
	return syntax.Mapping{What: "the route", At: &r.Pos, Fields: fields, Rules: []syntax.Rule{syntax.ExactlyOne("what is asked", methods...)}}
}

func (d *document) records(r *Records) syntax.Mapping {
	r.Key = "name"
	return syntax.Mapping{What: "the records", At: &r.Pos, Fields: syntax.Fields{
		d.Name("path", "where they are: /v1/instances has /v1/instances/a", &r.Path, d.isPath).Needed(),
		d.Text("name", "how conditions call them: instances for record(\"instances/a\")", &r.Name).Needed(),
		d.Text("key", "the field of a record that is its name in paths; who posts one without it gets a name; without this, \"name\"", &r.Key),
		d.Text("list", "the field of the answer that has all records; without it, the answer is a list", &r.List),
		d.Duration("readDelay", "how long it takes until a change is seen by who reads", &r.Late, 0).Formerly("late"),
	}}
}

func (d *document) isPath(path syntax.Name) {
	if path.Text != "" && !strings.HasPrefix(path.Text, "/") {
		d.Errorf(path.Pos, "expected a path that begins with /, found %q", path.Text)
	}
}
