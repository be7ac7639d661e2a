package bugreport

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A document is the text of one YAML or JSON value.
type document struct {
	origin     ReportPosition
	lines      []string
	size       int
	indent     int
	json       bool
	nesting    nesting
	hasVersion bool
	elided     bool // the reporter replaced a part with an ellipsis
	skipped    bool // it exceeds MaxObjectBytes
}

var (
	documentStart = regexp.MustCompile(`^(- )?((apiVersion|kind): +\S+\s*(#.*)?$|(metadata|spec|status|data|stringData|items|env):\s*($|\{))`)
	topLevelLine  = regexp.MustCompile(`^([a-z]\w*:( |$)|- |#)`)
	ellipsis      = regexp.MustCompile(`^(- )?(\.\.\.+|[\[(<](\.\.\.|snip|truncated|omitted)[^:]*[\])>]),?$`)
	errorLine     = regexp.MustCompile(`line (\d+)`)
)

func startsDocument(line string) bool {
	text := strings.TrimSpace(line)
	return text == "{" || strings.HasPrefix(text, "{") && strings.Contains(text, "apiVersion") || documentStart.MatchString(text)
}

func newDocument(at ReportPosition, line string) *document {
	d := &document{origin: at, indent: indentOf(line), json: strings.HasPrefix(strings.TrimSpace(line), "{")}
	d.add(line)
	return d
}

func (d *document) continues(line string) bool {
	text := strings.TrimSpace(line)
	switch {
	case d.json:
		return d.nesting.depth > 0 && (text == "" || indentOf(line) > d.indent || strings.IndexByte(`"}].`, text[0]) >= 0)
	case text == "" || indentOf(line) > d.indent || ellipsis.MatchString(text):
		return true
	case indentOf(line) < d.indent, d.hasVersion && strings.HasPrefix(text, "apiVersion:"), startsRecord(text, inProse):
		return false
	case strings.HasPrefix(text, "- "): // and not a list in the prose that follows
		return len(d.lines) == 0 || d.lines[len(d.lines)-1] != ""
	}
	// A single word directly below is a key that was cut off.
	return topLevelLine.MatchString(text) || isKey(text) && text[0] >= 'a' && len(d.lines) > 0 && d.lines[len(d.lines)-1] != ""
}

func (d *document) add(line string) {
	line = strings.TrimRight(line[min(d.indent, indentOf(line)):], " \t")
	if ellipsis.MatchString(strings.TrimSpace(line)) {
		d.elided, line = true, ""
	}
	if d.json {
		d.nesting.scan(line)
	}
	d.hasVersion = d.hasVersion || strings.HasPrefix(line, "apiVersion:")
	d.lines, d.size = append(d.lines, line), d.size+len(line)+16
}

// skipObject discards the lines so far of a document that is too large.
func (b *block) skipObject() {
	d := b.object
	b.secrets.learnDocument(d.lines)
	if !d.skipped {
		b.problem(d.origin, "this object is left out: a report may hold %d MiB of objects; keep only those that concern the failure", MaxObjectBytes>>20)
	}
	d.lines, d.size, d.skipped = nil, 0, true
}

func (b *block) endObject() {
	d := b.object
	if d == nil {
		return
	}
	if d.skipped || b.objectBytes+d.size > MaxObjectBytes {
		b.skipObject()
		b.object = nil
		return
	}
	b.object = nil
	text := strings.TrimSpace(strings.Join(d.lines, "\n"))
	var compact bytes.Buffer
	if d.json && json.Compact(&compact, []byte(text)) == nil && !strings.Contains(text, `"apiVersion"`) && isJSONRecord(compact.String()) {
		b.lines.add(d.origin, compact.String(), false, &stack{})
		return
	}
	b.objectBytes += d.size
	var value any
	err := yaml.Unmarshal([]byte(text+"\n"), &value, useNumber)
	if o, _ := value.(map[string]any); err != nil || jsonobj.String(o, "kind") == "" {
		b.secrets.learnDocument(d.lines)
	}
	if err != nil {
		// The parser's message is not passed on, as it may quote a secret value.
		at := d.origin.Line
		if m := errorLine.FindStringSubmatch(err.Error()); m != nil {
			n, _ := strconv.Atoi(m[1])
			at += max(min(n, len(d.lines)), 1) - 1
		}
		if !d.json && strings.Contains(text, "\n\t") {
			b.problem(d.origin, "this manifest is left out: YAML must be indented with spaces, found a tab near line %d", at)
		} else if strings.Contains(text, "apiVersion") || strings.Contains(text, "kind") {
			b.problem(d.origin, "this manifest is left out: it is truncated or not valid YAML or JSON near line %d", at)
		}
		return
	}
	last := text[strings.LastIndexByte(text, '\n')+1:]
	cut := d.elided || strings.HasSuffix(last, ":") && !strings.Contains(last, "#") || strings.HasSuffix(last, "...") || strings.TrimSpace(last) == "-"
	b.addValue(d.origin, withNumbers(value), cut)
}

func useNumber(d *json.Decoder) *json.Decoder {
	d.UseNumber()
	return d
}

// withNumbers converts the json.Numbers in a value to int64 or float64.
func withNumbers(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = withNumbers(v[key])
		}
	case []any:
		for i := range v {
			v[i] = withNumbers(v[i])
		}
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		if f, err := v.Float64(); err == nil {
			return f
		}
	}
	return value
}

// addValue adds an object, or the items of a list. cut means that the text was truncated. A truncated live
// object is kept, because its remaining fields are still true. A truncated manifest is dropped, because it
// would be applied as if it were complete.
func (c *collector) addValue(at ReportPosition, value any, cut bool) {
	if items, ok := value.([]any); ok {
		for _, item := range items {
			c.addValue(at, item, cut)
		}
		return
	}
	o, _ := value.(map[string]any)
	kind, version := jsonobj.String(o, "kind"), jsonobj.String(o, "apiVersion")
	if items, ok := o["items"].([]any); ok && (kind == "" || strings.HasSuffix(kind, "List")) {
		for _, item := range items {
			if m, ok := item.(map[string]any); ok && m["kind"] == nil && len(kind) > len("List") {
				m["kind"], m["apiVersion"] = strings.TrimSuffix(kind, "List"), version
			}
		}
		c.addValue(at, items, cut)
		return
	}
	metadata, _ := o["metadata"].(map[string]any)
	switch {
	case kind == "" && version == "" && o["spec"] == nil && metadata == nil:
	case kind == "" || version == "":
		c.problem(at, "this manifest is left out: it is truncated or a fragment, without apiVersion or kind")
	case jsonobj.String(metadata, "name") == "" && jsonobj.String(metadata, "generateName") == "":
		c.problem(at, "this %s is left out: it is truncated or has no metadata.name", kind)
	case cut && !isLive(o):
		c.problem(at, "this %s is left out: it is truncated", kind)
	default:
		c.objects = append(c.objects, o)
		return
	}
	c.secrets.learnObject("", o)
}

// isLive reports whether an object was read from a cluster. Generated manifests have an empty status.
func isLive(o map[string]any) bool {
	metadata, _ := o["metadata"].(map[string]any)
	return metadata["uid"] != nil || metadata["resourceVersion"] != nil || metadata["creationTimestamp"] != nil || hasContent(o["status"])
}

func hasContent(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		for _, member := range v {
			if hasContent(member) {
				return true
			}
		}
		return false
	case []any:
		return len(v) > 0
	}
	return value != nil && value != "" && value != int64(0)
}
