package discover

import (
	"cmp"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// maxComplaint is how many of a program's last lines may say which flag it lacks.
const maxComplaint = 8

// MissingFlags returns the flags without a value that the output of a program names. The output is that of
// a program that has exited. If its last line names any, those are all: earlier lines may only mention a default.
func (o *Operator) MissingFlags(output []string) (all []gocode.Flag) {
	for _, lines := range [][]string{output[max(0, len(output)-1):], output} {
		for _, f := range o.declared().Flags {
			if LacksFlag(o, f) && o.Complains(lines, f) {
				all = append(all, f)
			}
		}
		if len(all) > 0 {
			break
		}
	}
	return all
}

// usageLine matches the line of a flag in the help that the packages flag, pflag and kingpin print.
var usageLine = regexp.MustCompile(`^(-\w, )?--?[\w.\[\]-]+([ =]\S+)?((\t|  ).*)?$`)

// Complains reports whether the last lines of an output name a flag or repeat its usage text, as in "--image is
// required". The lines of the help do not count, because the help names every flag.
func (o *Operator) Complains(output []string, f gocode.Flag) bool {
	output = slices.DeleteFunc(slices.Clone(output), func(line string) bool {
		line, _, _ = strings.Cut(strings.TrimSpace(line), " (default ")
		return line == "" || usageLine.MatchString(line) || slices.ContainsFunc(o.declared().Flags, func(f gocode.Flag) bool { return f.Usage == line })
	})
	name, usage := repofile.Phrase(f.Name), repofile.Phrase(f.Usage)
	return slices.ContainsFunc(output[max(0, len(output)-maxComplaint):], func(line string) bool {
		if len(f.Name) == 1 && slices.Contains(strings.Fields(line), "-"+f.Name) {
			return true
		}
		line = repofile.Phrase(line)
		return len(f.Name) > 1 && strings.Contains(line, name) || len(strings.Fields(usage)) > 1 && strings.Contains(line, usage)
	})
}

// A FlagValue is a plausible value of a flag.
type FlagValue struct {
	Arg  string // the flag with the value
	From string // where the value comes from
}

// maxFlagValues limits the result of FlagValues.
const maxFlagValues = 3

// FlagValues proposes values for a flag, the best first: those in the repository's documents and manifests,
// and one that fits its name. Hosts are replaced by names in the simulated
// cluster. It proposes no path, because that would be one of this machine.
func (o *Operator) FlagValues(f gocode.Flag) (all []FlagValue) {
	add := func(value, from string) {
		if value == "" || strings.ContainsAny(value[:1], "/~.-") {
			return
		}
		arg := "--" + f.Name + "=" + insideCluster(f, value)
		if !slices.ContainsFunc(all, func(v FlagValue) bool { return v.Arg == arg }) {
			all = append(all, FlagValue{arg, from})
		}
	}
	if isPath(f) {
		return nil
	}
	use := regexp.MustCompile(`(?m)^(.*[\s"'\x60\[,])?--?` + regexp.QuoteMeta(f.Name) + `[= ]["']?([\w:/@.=~-]+)(?:$|[\s"'\x60\],])`)
	o.repo.VisitDocuments(func(file string, text []byte) {
		for _, found := range use.FindAllSubmatch(text, -1) {
			// Many commands have a flag of one letter.
			if len(all) < maxFlagValues-1 && (len(f.Name) > 1 || strings.Contains(string(found[1]), filepath.Base(o.Programs[0].Dir))) {
				add(string(found[2]), "as in "+file)
			}
		}
	})
	add(typicalFlagValue(f, o.Pod.Namespace), "from its name and type")
	return all
}

// typicalFlagValue returns a value that fits the name and type of a flag. namespace is that of the operator's pod.
func typicalFlagValue(f gocode.Flag, namespace string) string {
	switch about := f.Name + " " + f.Usage; {
	case f.Type == "Int":
		return "1"
	case f.Type == "Duration":
		return "1m"
	case repofile.HasWord(f.Name, "namespace"):
		return cmp.Or(namespace, "default")
	case repofile.HasWord(f.Name, "image"):
		return "example:1.0"
	case repofile.HasWord(about, "url", "uri", "endpoint"):
		return "http://host"
	case isAddress(f):
		return "host:80"
	}
	return cmp.Or(placeholders.ForVariable(f.Name), "example")
}

func isPath(f gocode.Flag) bool {
	return repofile.HasWord(f.Name, "file", "path", "dir", "directory", "kubeconfig")
}

func isAddress(f gocode.Flag) bool {
	return repofile.HasWord(f.Name+" "+f.Usage, "address", "addr", "host", "hostname", "server") && !repofile.HasWord(f.Name, "image")
}

// insideCluster replaces the host in the value of a flag with the name of a Service, so that the operator calls
// the simulated cluster. The Service is named after the scheme of a URL, or else after the flag. For example,
// amqp://localhost:5672 becomes amqp://amqp.default.svc:5672.
func insideCluster(f gocode.Flag, value string) string {
	service := func(name, port string) string {
		host := strings.ReplaceAll(strings.TrimSpace(repofile.Phrase(name)), " ", "-") + ".default.svc"
		if port == "" {
			return host
		}
		return net.JoinHostPort(host, port)
	}
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		name := u.Scheme
		if strings.HasPrefix(name, "http") {
			name = f.Name
		}
		u.Host = service(name, u.Port())
		return u.String()
	}
	host, port, err := net.SplitHostPort(value)
	if _, notNumber := strconv.Atoi(port); err == nil && notNumber == nil && host != "" && !repofile.HasWord(f.Name, "image") {
		return service(f.Name, port)
	}
	if net.ParseIP(value) != nil || value == "localhost" || isAddress(f) && err != nil && strings.Contains(value, ".") {
		return service(f.Name, "")
	}
	return value
}
