package values

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxText limits the length of a string from the repository.
const maxText = 200

// harmless returns what is safe to use of a value from the repository, or nil. It drops commands,
// paths and the values of shapes that must be generated, moves hosts to reserved names, and keeps
// counts and lists small.
func (g *generator) harmless(s *site, value any) any {
	if s == nil || len(s.path) > maxSchemaDepth || s.shape != nil && (s.shape.own || len(s.shape.values) == 0) {
		return nil
	}
	if contains(s.node.enum, value) {
		return value
	}
	switch v := value.(type) {
	case string:
		if named(s.name, "*namespace *namespaces") {
			return namespaceOf(g.sample)
		}
		if text, ok := harmlessText(s.name, v); ok && !s.isCommand() {
			return text
		}
	case int64, float64:
		if n, _ := jsonobj.AsNumber(v); n > maxCount && !named(s.name, measureNames) || named(s.name, portNames) && !g.ports.claim(s, int64(n)) {
			return nil
		}
		return v
	case bool:
		return v
	case []any:
		var list []any
		for _, item := range v[:min(len(v), maxCount)] {
			if item = g.harmless(g.sites.child(s, delta.Segment{Item: true}), item); item != nil {
				list = append(list, item)
			}
		}
		if len(list) > 0 {
			return list
		}
	case map[string]any:
		return g.harmlessMap(s, v)
	}
	return nil
}

func (g *generator) harmlessMap(s *site, value map[string]any) any {
	out := map[string]any{}
	for _, key := range sortedKeys(value) {
		c := g.sites.field(s, key)
		if c == nil || isBookkeeping(s, key) || !s.node.isStruct() && len(out) == maxEntries || !plainKey.MatchString(key) {
			continue
		}
		inner := g.harmless(c, value[key])
		if inner == nil && s.node.isStruct() {
			inner = g.substitute(c)
		}
		if inner != nil {
			out[key] = inner
		}
	}
	if len(out) == 0 && len(value) > 0 {
		return nil
	}
	return out
}

// substitute returns a replacement for a field of a struct whose value in the repository is not harmless, such as
// a command. It returns nil if the field is better left out.
func (g *generator) substitute(s *site) any {
	switch {
	case s.present && !s.parent.isItem():
		return s.value
	case s.parent.node.isRequired(s.name), s.shape == nil && s.node.isScalar(), s.shape != nil && !s.shape.mounts && s.shape.with == "":
		return g.least(s, 0)
	}
	return nil
}

// isCommand reports whether a string is, or is part of, a command line or a path.
func (s *site) isCommand() bool {
	return named(s.name, pathNames) || s.isBelow(commandNames+" "+argNames)
}

func (s *site) isBelow(names string) bool {
	return named(s.name, names) || s.parent != nil && s.parent.isBelow(names)
}

// portOwners maps each port in use to the site that took the port from the repository, or to nil if the sample
// has the port. Two fields with the same port would make a pod or a Service invalid.
type portOwners map[int64]*site

// claim reserves a port for a site, and reports whether no other field uses it.
func (p portOwners) claim(s *site, port int64) bool {
	owner, taken := p[port]
	if !taken {
		p[port] = s
	}
	return !taken || owner == s || s.value == port
}

// reserve reserves the ports that the sample uses.
func (p portOwners) reserve(name string, value any) {
	if port, ok := value.(int64); ok && named(name, portNames) {
		p[port] = nil
	}
	for key, inner := range asMap(value) {
		p.reserve(key, inner)
	}
	for _, item := range asList(value) {
		p.reserve(name, item)
	}
}

var (
	plainText    = regexp.MustCompile(`^\w[\w.,:/@=+%-]*$`)
	plainKey     = regexp.MustCompile(`^\w[\w./-]*$`)
	cronSchedule = regexp.MustCompile(`^([\d*/,-]+ ){4,5}[\d*/,-]+$|^@(hourly|daily|weekly|monthly|every \w+)$`)
	urlParts     = regexp.MustCompile(`^([a-z][a-z0-9+]*)://(?:[^/@]*@)?([\w.-]+)(:\d+)?(/[\w./-]*)?$`)
	hostOrIP     = regexp.MustCompile(`(?i)\b\d+\.\d+\.\d+\.\d+\b|\b([a-z0-9_-]+\.)+[a-z][a-z0-9-]*\b|\blocalhost\b`)
	reservedHost = regexp.MustCompile(`(?i)(^|\.)(example\.(com|org|net)|example|invalid)$`)
	fileName     = regexp.MustCompile(`^[\w-]+\.(crt|key|pem|ya?ml|json|conf|cfg|toml|ini|txt|xml|jks|p12)$`)
)

// harmlessText returns a string with its hosts replaced by reserved ones. It returns false if the
// string could be a command or a path, or a large count.
func harmlessText(name, text string) (string, bool) {
	if cronSchedule.MatchString(text) {
		return text, true
	}
	_, notIP := netip.ParseAddr(strings.Split(text, "/")[0])
	isIPv6 := strings.Contains(text, "::") || notIP == nil && strings.Contains(text, ":")
	if len(text) > maxText || !plainText.MatchString(text) || isIPv6 || strings.Contains(text, "..") || strings.Contains(text, "=/") || strings.Contains(text, ",/") {
		return "", false
	}
	if strings.Contains(text, ":/") {
		parts := urlParts.FindStringSubmatch(text)
		if parts == nil || slices.Contains([]string{"file", "unix", "exec"}, parts[1]) {
			return "", false
		}
		return parts[1] + "://" + reserved(parts[2]) + parts[3] + parts[4], true
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && n > maxCount && !named(name, measureNames+" *tag") {
		return "", false
	}
	if named(name, hostNames+" "+addressNames+" "+urlNames) {
		end := strings.IndexAny(text+":", ":/")
		return reserved(text[:end]) + hostOrIP.ReplaceAllStringFunc(text[end:], reserved), true
	}
	if registry, _, nested := strings.Cut(text, "/"); named(name, imageNames+" *repository") && (!nested || !strings.Contains(registry, ".")) {
		return "registry.example.com/" + strings.ReplaceAll(text, "localhost:", "localhost-"), true
	}
	if fileName.MatchString(text) || named(name, labelKeyNames) && (notIP != nil || named(name, "*version")) && !strings.Contains(text, ":") {
		return text, true
	}
	return hostOrIP.ReplaceAllStringFunc(text, reserved), true
}

// reserved returns a name or address for documentation (RFC 2606, RFC 5737) in place of a host.
func reserved(host string) string {
	if ip, err := netip.ParseAddr(host); err == nil && ip.Is4() {
		return "192.0.2." + strconv.Itoa(int(ip.As4()[3]))
	}
	if reservedHost.MatchString(host) {
		return host
	}
	return strings.ReplaceAll(host, ".", "-") + ".example.com"
}
