package values

import (
	"strings"
	"unicode"
)

// These patterns for named classify fields by their names.
const (
	portNames    = "*port *ports *portNumber"
	hostNames    = "*host *hosts *hostname *hostnames *domain *domains *dnsName *dnsNames *fqdn *serverName *server *servers *registry *commonName"
	addressNames = "*address *addresses *addr *addrs *endpoint *endpoints *brokers"
	urlNames     = "*url *urls *uri *uris *proxy"
	commandNames = "*command *commands *cmd *script *scripts *exec *shell *entrypoint *binary *executable"
	argNames     = "*args *arguments *flags *opts"
	pathNames    = "*path *paths *dir *dirs *directory *folder *file *files *filename *socket"
	imageNames   = "*image *images *imageName"
	countNames   = "*replicas* *count size *clusterSize *instances *nodes *members *shards *workers *parallelism *completions *servers *partitions"
	// measureNames are numbers that may be large, because they do not count objects.
	measureNames = "*seconds *second *secs *sec *ms *millis *milliseconds *minutes *hours *days *timeout *interval *period *ttl *bytes *mb *gb *kb *mib *gib " +
		"*percent *percentage *utilization *weight *priority *user *group *uid *gid *id *mode *code *version *mtu *keySize " + portNames
	// labelKeyNames are strings that look like host names, but are keys or API groups.
	labelKeyNames = "*key *keys *label *labels *labelName *group *groups *apiVersion *finalizer *finalizers *fieldPath type *version"
)

// named reports whether a field name matches one of the patterns, which are separated by spaces and
// ignore case. "a*" matches a prefix, and "*a*" any part. "*a" matches the last words of a name:
// "*port" matches metricsPort but not transport.
func named(name, patterns string) bool {
	for pattern := range strings.SplitSeq(patterns, " ") {
		word, open := strings.CutPrefix(pattern, "*")
		word, unfinished := strings.CutSuffix(word, "*")
		rest := len(name) - len(word)
		var found bool
		switch {
		case rest < 0 || word == "":
		case open && unfinished:
			found = strings.Contains(strings.ToLower(name), strings.ToLower(word))
		case unfinished:
			found = strings.EqualFold(name[:len(word)], word)
		case rest == 0 || open && (unicode.IsUpper(rune(name[rest])) || !unicode.IsLetter(rune(name[rest-1]))):
			found = strings.EqualFold(name[rest:], word)
		}
		if found {
			return true
		}
	}
	return false
}

func isAlphanumeric(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
}

// maxStem keeps generated names short, because operators add prefixes and suffixes to them.
const maxStem = 10

// stem returns the start of a DNS label that resembles a field name.
func stem(name string) string {
	letters := strings.Map(func(r rune) rune {
		if r < 'a' || r > 'z' {
			return -1
		}
		return r
	}, strings.ToLower(name))
	if letters == "" {
		return "x"
	}
	return letters[:min(len(letters), maxStem)]
}
