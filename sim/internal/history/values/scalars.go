package values

import (
	"encoding/base64"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// maxCount is the largest number that is generated for a field that may count objects.
const maxCount = 5

// scalars returns values for a string, a number or a boolean, by its name, format and bounds.
func (g *generator) scalars(s *site) []any {
	n := s.node
	current := s.value
	if !s.present {
		current = n.def
	}
	isInPorts := func() bool { return named(s.parent.name, "ports") && !s.parent.isItem() }
	isPort := func() bool { return named(s.name, portNames) || isInPorts() }
	switch {
	case n.typ == "boolean":
		return []any{true, false}
	case n.quantity, n.typ == "string" && isQuantity(s.name, asString(current)):
		return quantities(s.name, asString(current))
	case n.typ == "integer" && named(s.parent.name, "*nodePort *nodePorts"):
		return []any{firstNodePort + g.names.uniquePort(s, 0)%nodePorts, firstNodePort + g.names.uniquePort(s, 1)%nodePorts}
	case n.typ != "string" && isPort():
		return append([]any{g.names.uniquePort(s, 0), g.names.uniquePort(s, 1), g.names.uniquePort(s, 2)}, numbers(n, s.name, nil)...)
	case n.intOrString && named(s.name, "*unavailable *available *surge"):
		return []any{int64(1), "50%", int64(2)}
	case n.typ != "string":
		return numbers(n, s.name, current)
	}
	var all []any
	if next := nextVersion(s.name, asString(current)); next != "" {
		return []any{next, nextVersion(s.name, next)}
	}
	for i := range variants {
		all = append(all, g.text(s, asString(current), i))
	}
	return all
}

// numbers returns small numbers within the bounds, starting next to the current one.
func numbers(n *node, name string, current any) (all []any) {
	low, high := n.limit("minimum", math.Inf(-1)), n.limit("maximum", math.Inf(1))
	step, measure := n.limit("multipleOf", 1), named(name, measureNames)
	tries := []float64{2, 3, 1}
	if named(name, "*seconds *timeout *interval *period *percent *percentage *utilization *weight") {
		tries = []float64{30, 60, 2, 3, 1}
	}
	now, isNumber := jsonobj.AsNumber(current)
	mayGrow := measure || now < maxCount
	if isNumber && mayGrow {
		tries = append([]float64{now + step, now + 2*step}, tries...)
	}
	for _, v := range append(tries, low, low+step, low+2*step, high, high-step) {
		v = math.Ceil(v/step) * step
		isHugeCount := named(name, countNames) && v > 4*maxCount
		isAvoidable := v > low+2*step || isHugeCount
		tooMany := v > maxCount && !measure && isAvoidable
		hasUsualSign := v > 0 || high <= 0
		if v >= low && v <= high && v != 0 && math.Abs(v) < 1<<53 && !tooMany && hasUsualSign {
			all = append(all, jsonobj.Clone(v))
		}
	}
	if n.typ == "number" && high-low <= 1 {
		all = append(all, (low+high)/2, low+(high-low)/4)
	}
	if len(all) < 2 {
		all = append(all, int64(0))
	}
	return all
}

var sizeWithUnit = regexp.MustCompile(`^\d+(\.\d+)?([KMGT]i|[MGT])$`)

func isQuantity(name, current string) bool {
	isUnsetSize := current == "" && named(name, "*memory *storage *storageSize *volumeSize *diskSize *sizeLimit size cpu")
	return isUnsetSize || sizeWithUnit.MatchString(current)
}

// quantities returns larger quantities than the current one, because volumes cannot shrink.
func quantities(name, current string) []any {
	if q, err := resource.ParseQuantity(current); err == nil && !q.IsZero() {
		twice := q.DeepCopy()
		twice.Add(q)
		thrice := twice.DeepCopy()
		thrice.Add(q)
		return []any{twice.String(), thrice.String()}
	}
	if named(name, "*cpu*") {
		return []any{"200m", "300m"}
	}
	return []any{"1Gi", "2Gi"}
}

var lastNumber = regexp.MustCompile(`^(.*?)(\d{1,9})(\D*)$`)

// nextVersion increments a version or the tag of an image. It returns "" for other fields.
func nextVersion(name, current string) string {
	isImage := named(name, imageNames)
	isVersioned := isImage || named(name, "*version *tag")
	if current == "" || !isVersioned || named(name, "api*") || strings.Contains(current, "@") {
		return ""
	}
	repository, tag := "", current
	if isImage {
		colon := strings.LastIndex(current, ":")
		if colon <= strings.LastIndex(current, "/") {
			return current + ":1"
		}
		repository, tag = current[:colon+1], current[colon+1:]
	}
	version, variant, _ := strings.Cut(tag, "-")
	parts := lastNumber.FindStringSubmatch(version)
	switch {
	case parts != nil:
		n, _ := strconv.Atoi(parts[2]) // cannot fail: at most nine digits
		return strings.TrimSuffix(fmt.Sprintf("%s%s%d%s-%s", repository, parts[1], n+1, parts[3], variant), "-")
	case isImage:
		return repository + "1"
	}
	return ""
}

// stringsByName are values for strings by the name of the field. The first match counts. $NAME and
// $PORT stand for a name and a port that no other value has.
var stringsByName = []struct{ names, values string }{
	{commandNames, "true|/bin/true"},
	{argNames, "--$NAME"},
	{imageNames, "registry.example.com/$NAME:1.0.1"},
	{"*repository *repo", "registry.example.com/$NAME"},
	{"*version *tag", "1.0.1|1.0.2|v1.0.1"},
	{"*schedule *cron *cronExpression", "0 * * * *|30 * * * *|0 0 * * *"},
	{"*updateStrategy", "RollingUpdate|OnDelete"},
	{"*timeZone", "Etc/UTC|Europe/Berlin"},
	{"*logLevel level *verbosity", "debug|info|error"},
	{"*logFormat *logEncoding", "json|text"},
	{"*scheme", "https|http"},
	{"*email *emails *emailAddress *emailAddresses", "$NAME@example.com"},
	{"*cidr *cidrs *cidrBlock *cidrBlocks *subnet *subnets *sourceRanges *ipRanges", "192.0.2.0/24|198.51.100.0/24|203.0.113.0/24"},
	{"*ip *ips *ipAddress *ipAddresses *gateway *nameservers", "192.0.2.10|192.0.2.11|192.0.2.12"},
	{urlNames, "https://$NAME.example.com"},
	{addressNames, "$NAME.example.com:$PORT"},
	{hostNames, "$NAME.example.com"},
	{portNames, "$PORT"},
	{"*portName", "p$ID"},
	{"*subPath", "$NAME"},
	{"*fieldPath", "metadata.name|metadata.namespace"},
	{pathNames, "/dev/null/$NAME"}, // nothing can be created or run there
	{"duration *lifetime *validity", "24h|48h"},
	{"*duration *timeout *interval *period *ttl *delay *retention *wait *maxAge *deadline *frequency", "5m|10m|1h"},
	{"*topologyKey *topology", "kubernetes.io/hostname|kubernetes.io/os"},
	{"*percent *percentage *fraction", "50%|25%"},
}

var stringsByFormat = map[string]string{
	"date-time": "2030-01-01T00:00:00Z|2031-01-01T00:00:00Z", "date": "2030-01-01|2031-01-01", "duration": "5m|10m|1h",
	"uri": "https://$NAME.example.com", "hostname": "$NAME.example.com", "email": "$NAME@example.com",
	"ipv4": "192.0.2.10|192.0.2.11", "ipv6": "2001:db8::10|2001:db8::11", "cidr": "192.0.2.0/24|198.51.100.0/24",
	"uuid": "00000000-0000-4000-8000-000000000001|00000000-0000-4000-8000-000000000002", "mac": "02:00:00:00:00:01|02:00:00:00:00:02",
}

// text returns the ith value for a string.
func (g *generator) text(s *site, current string, i int) string {
	values := stringsByFormat[s.node.format]
	d, err := time.ParseDuration(current)
	switch isNumber := current != "" && strings.Trim(current, "0123456789") == ""; {
	case s.node.format == "byte":
		return base64.StdEncoding.EncodeToString([]byte(g.names.uniqueName(s, i)))
	case err == nil && d > 0 && d < 1000*time.Hour:
		return (d * time.Duration(i+2)).String()
	case current == "true" || current == "false":
		values = "true|false"
	case isNumber && !named(s.name, portNames):
		values = "2|3|1"
	case strings.Contains(current, "://"):
		values = stringsByFormat["uri"]
	case named(s.name, "*namespace *namespaces"):
		values = namespaceOf(g.sample)
	case s.name == "kind" && g.refs.referentKind(s.parent.name, s.parent.node, nil) != "":
		values = g.refs.referentKind(s.parent.name, s.parent.node, nil)
	case named(s.name, "group apiGroup") && s.parent.node.props["kind"] != nil:
		values, _, _ = strings.Cut(asString(g.sample["apiVersion"]), "/")
	case s.name == "apiVersion":
		values = asString(g.sample["apiVersion"])
	}
	for _, rule := range stringsByName {
		if values == "" && named(s.name, rule.names) {
			values = rule.values
		}
	}
	if values == "" && named(s.node.description, "*duration*") {
		values = stringsByFormat["duration"]
	}
	if values == "" {
		return g.names.uniqueName(s, i)
	}
	all := strings.Split(values, "|")
	return g.names.expand(all[i%len(all)], s, i)
}

var (
	// introduction matches the words with which a description introduces values, and the rest of
	// the sentence.
	introduction = regexp.MustCompile(`(?i)\b(e\.g\.|for example|examples?|such as|defaults? (?:to|is|value is)|default:|one of|either|values? (?:are|is|include)|can be|options are|supported \w+)((?:[^.]|\.\S)*)`)
	quoted       = regexp.MustCompile("[\"`']([^\"`' ]{1,64})[\"`']")
)

// fromDescription returns a field's example, and the values that its description quotes.
func (g *generator) fromDescription(s *site) (all []any) {
	found := []any{s.node.example}
	if s.node.typ == "string" && strings.ContainsAny(s.node.description, "\"`'") && !named(s.name, "*name "+portNames) {
		for _, sentence := range introduction.FindAllStringSubmatch(s.node.description, maxValues) {
			for _, match := range quoted.FindAllStringSubmatch(sentence[2], maxEntries) {
				if mention, _, _ := strings.Cut(match[1], "="); s.parent.node.props[mention] == nil { // not the name of a field
					found = append(found, match[1])
				}
			}
		}
	}
	for _, v := range found {
		if v = g.harmless(s, v); v != nil {
			all = append(all, v)
		}
	}
	return all
}
