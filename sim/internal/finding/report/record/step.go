package record

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

func (b *builder) step(i int) {
	s := &b.source.Trace.Steps[i]
	p := s.Point
	out := Step{
		At: micros(s.At), Raised: micros(s.Raised), Process: p.Process, Verb: p.Verb, Kind: p.Kind, Object: p.Object,
		Detail: p.Detail, N: p.N, Outcome: s.Outcome, Failed: failed(s), Version: s.Version, State: -1, Worker: s.Worker,
	}
	if f, ok := b.faults[p.String()]; ok {
		out.Fault = fault.Text(f)
	}
	if p.Verb == engine.VerbDeliver {
		out.Lane = b.lane(p.Process, LaneInformer, p.Kind)
		b.delivery(i, s, &out)
	} else {
		out.Lane = b.lane(p.Process, LaneRequests, "")
	}
	for _, c := range s.Changes {
		out.Changes = append(out.Changes, b.change(i, c))
	}
	if s.Exchange != nil {
		out.Exchange = b.exchange(s.Exchange, &out)
	}
	b.out.Steps = append(b.out.Steps, out)
}

func (b *builder) delivery(i int, s *engine.Step, out *Step) {
	for _, slow := range b.source.Slowed {
		out.Held = out.Held || slow.covers(s.Point)
	}
	if s.Revision == nil {
		return
	}
	key := s.Revision.Ref().Key()
	out.State = b.blobs.object(s.Revision)
	if from, known := b.written[writeKey{s.Point.Kind, key, s.Version}]; known {
		b.out.Links = append(b.out.Links, Link{LinkWrite, from, i})
	}
}

func (b *builder) change(i int, c engine.Change) Change {
	out := Change{Type: c.Type, Kind: c.Ref.Kind, Key: c.Ref.Key(), Before: -1, After: -1, Lane: b.lane("", LaneStore, c.Ref.Kind)}
	if c.Before != nil {
		out.Before = b.blobs.object(c.Before)
	}
	if c.After != nil {
		out.After, out.Version = b.blobs.object(c.After), c.After.Version()
	} else {
		out.Version = b.source.Trace.Steps[i].Version
	}
	b.written[writeKey{out.Kind, out.Key, out.Version}] = i
	return out
}

// maxText is the number of bytes kept of a response that is not JSON or exceeds maxJSON.
const maxText = 2 << 10

func (b *builder) exchange(x *engine.Exchange, out *Step) *Exchange {
	e := &Exchange{Method: x.Method, Path: withoutWatchTimeout(x.Path), Args: x.Args, Code: x.Callers, Body: -1, Answer: -1}
	request, response := secretdata.Bodies(out.Kind, x)
	e.Body = b.body(request, nil)
	e.Answer = b.body(response, e)
	// The response to a successful get is the object that was read.
	if out.State < 0 && e.Answer >= 0 && out.Verb == "get" && !out.Failed {
		out.State = e.Answer
	}
	return e
}

// maxJSON is the size of the largest body that is stored whole. List responses can be much larger.
const maxJSON = 16 << 10

// body stores a JSON body as a blob and returns its index. For any other or larger body it returns
// -1, and stores the beginning as text in into, unless into is nil.
func (b *builder) body(body []byte, into *Exchange) int {
	if len(body) > 0 && len(body) <= maxJSON {
		if text, err := normalizeBody(body); err == nil {
			return b.blobs.add(text)
		}
	}
	if into != nil && len(body) > 0 {
		kept := body[:min(len(body), maxText)]
		into.Text, into.Cut = strings.ToValidUTF8(string(kept), "\uFFFD"), len(body)-len(kept)
		if into.Cut > 0 {
			into.Text += "…" // package mask looks for the start of a secret only beside an ellipsis
		}
	}
	return -1
}

// A pool stores each distinct JSON value once, with sorted keys and no spaces.
type pool struct {
	list       []json.RawMessage
	byText     map[string]int
	byRevision map[revisionKey]int
	secrets    secretdata.Hider
}

// A revisionKey has the object's UID, because two clusters of one test use the same names and versions.
type revisionKey struct {
	writeKey
	uid string
}

func newPool() *pool {
	return &pool{list: []json.RawMessage{}, byText: map[string]int{}, byRevision: map[revisionKey]int{}}
}

// object returns the blob index of an object revision, without the data of Secrets.
func (p *pool) object(r engine.Revision) int {
	key := revisionKey{writeKey{r.Ref().Kind, r.Ref().Key(), r.Version()}, jsonobj.String(r.Content(), "metadata", "uid")}
	if i, known := p.byRevision[key]; known {
		return i
	}
	p.byRevision[key] = p.value(p.secrets.Content(r.Ref(), r))
	return p.byRevision[key]
}

func (p *pool) value(v any) int {
	text, err := json.Marshal(v)
	if err != nil {
		panic("record: cannot encode an object as JSON: " + err.Error())
	}
	return p.add(text)
}

func (p *pool) add(text []byte) int {
	if i, known := p.byText[string(text)]; known {
		return i
	}
	i := len(p.list)
	p.byText[string(text)] = i
	p.list = append(p.list, text)
	return i
}

// withoutWatchTimeout removes the timeout from the path of a watch. client-go chooses it at random, so two reports of
// one run would differ.
func withoutWatchTimeout(path string) string {
	resource, query, _ := strings.Cut(path, "?")
	parameters := strings.Split(query, "&")
	if !slices.Contains(parameters, "watch=true") {
		return path
	}
	return resource + "?" + strings.Join(slices.DeleteFunc(parameters, func(p string) bool { return strings.HasPrefix(p, "timeout") }), "&")
}
