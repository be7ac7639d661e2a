package run

import (
	"fmt"
	"net"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// An AdviceKind identifies the gap in a scenario that an Advice is about.
type AdviceKind int

// The kinds of Advice.
const (
	// UnansweredHost means that a process sent requests to a host that no stub answers.
	UnansweredHost AdviceKind = iota + 1
	// UnsupportedProtocol means that a process connected to a host with a protocol that cannot be stubbed.
	UnsupportedProtocol
	// UnansweredExec means that a process ran a command in a pod, and no stub answers it.
	UnansweredExec
	// UnansweredLog means that a process read the log of a container, and no stub provides it.
	UnansweredLog
	// SkippedWebhooks means that the API server skipped webhooks that no process serves.
	SkippedWebhooks
	// IgnoredSetting means that the scenario configures a fake cluster component which a real
	// program has replaced.
	IgnoredSetting
	// ToleratedDenial means that RBAC denied a read, and the process went on without it.
	ToleratedDenial
	// UnusedRBAC means that the scenario enforces RBAC, but no request had a ServiceAccount.
	UnusedRBAC
	// BrokenApplication means that the fake of an application failed, and refused connections from then on.
	BrokenApplication
	// MissingCapability means that the binary of a process was built without a patch of a library.
	MissingCapability
)

// Advice describes a gap in a scenario that matters even if every check passes.
type Advice struct {
	Kind AdviceKind
	// Subject is the host pattern, Service, pods, command, container, application, setting key, capability or
	// permission. It may be empty.
	// Kind and Subject identify the same gap in different runs.
	Subject string
	// Service, or the selector Match, and Port are set if the requests went to an IP address of the cluster.
	Service, Match string
	Port           int
	// Pods selects the pods that the requests went to, also by a DNS name or through a Service. It may be zero.
	Pods scenario.Target `json:",omitzero"`
	// Routes are the requests that went unanswered, for UnansweredHost.
	Routes []Route
	// Names are the webhooks for SkippedWebhooks, the replaced fake for IgnoredSetting, the process
	// for ToleratedDenial, and the failure for BrokenApplication.
	Names []string
}

// A Route is a request to an external system, in the form in which a stub under the scenario's
// given.systems would match it.
type Route struct {
	Keyword string // "get", "post", "grpc", "sql", "redis", ...
	Target  string // a path, statement or command; * is a wildcard
}

// Target returns the fields that name the host, Service or pods in a stub.
func (a Advice) Target() map[string]any {
	switch {
	case a.Service != "":
		return map[string]any{"service": a.Service, "port": a.Port}
	case a.Match != "":
		return map[string]any{"match": a.Match, "port": a.Port}
	}
	return map[string]any{"host": a.Subject}
}

// Covers reports whether a decision point is a call to the advice's host, Service or pods. A point does not
// say what an IP address stands for, so any with the right port counts.
func (a Advice) Covers(p engine.Point) bool {
	if p.Verb != engine.VerbCall {
		return false
	}
	if a.Port == 0 {
		return MatchesHost(a.Subject, p.Address()) || a.Subject == p.Address()
	}
	host, port, _ := strings.Cut(p.Address(), ":")
	return (net.ParseIP(host) != nil || p.CallsPod()) && (port == "" || port == strconv.Itoa(a.Port))
}

// needsAnswer reports whether the route's empty response is an empty object. That of Redis is OK.
func (r Route) needsAnswer() bool { return r.Keyword != "redis" }

// AddSystems is the phrase in Result.Remarks that says where to put a stub.
const AddSystems = "add under given, or to vmreplay.yaml for all scenarios,"

// Problem describes the gap in one line, without the remedy.
func (a Advice) Problem() string {
	switch a.Kind {
	case UnansweredHost:
		return "no stub answers requests to " + a.Subject
	case UnsupportedProtocol:
		return "requests to " + a.Subject + " cannot be stubbed: stubs support only HTTP, gRPC, SQL through database/sql, and Redis; for other protocols, fake the function that makes the call (see: vmreplay fake --help)"
	case BrokenApplication:
		return fmt.Sprintf("the fake application %s failed, and refused connections from then on: %s", a.Subject, strings.Join(a.Names, "; "))
	case UnansweredExec:
		return fmt.Sprintf("no stub answers the exec command %q", a.Subject)
	case UnansweredLog:
		return "no stub provides the log of container " + a.Subject
	case SkippedWebhooks:
		return "webhooks were skipped because no process serves them"
	case IgnoredSetting:
		return fmt.Sprintf("the setting %s has no effect: it configures the fake %s, which the real program replaces", a.Subject, strings.Join(a.Names, ", "))
	case ToleratedDenial:
		return fmt.Sprintf("%s may not %s, and tolerates the 403; if it needs the permission, add it to its role", strings.Join(a.Names, ", "), a.Subject)
	case MissingCapability:
		return capability.MissingSet{capability.Capability(a.Subject)}.Problem()
	case UnusedRBAC:
		return "RBAC had no effect, because no request came from a ServiceAccount: name the controller's under given.rbac.serviceAccounts"
	}
	return a.Subject
}

// Stub returns the configuration that answers the request with an empty response: a key under given,
// and the entry to append to its list. The key is empty if the advice is not about a missing stub.
func (a Advice) Stub() (key string, entry map[string]any) {
	switch a.Kind {
	case UnansweredHost:
		routes := make([]any, len(a.Routes))
		for i, r := range a.Routes {
			route := map[string]any{r.Keyword: r.Target}
			routes[i] = route
			if r.needsAnswer() {
				route["answer"] = map[string]any{}
			}
		}
		entry = a.Target()
		entry["routes"] = routes
		return "systems", entry
	case UnansweredExec:
		return "exec", map[string]any{"command": a.Subject, "stdout": ""}
	case UnansweredLog:
		return "logs", map[string]any{"container": a.Subject, "text": ""}
	}
	return "", nil
}

// Snippet returns the configuration of Stub as one line of YAML, or "" if there is none.
func (a Advice) Snippet() string {
	switch a.Kind {
	case UnansweredHost:
		routes := make([]string, len(a.Routes))
		for i, r := range a.Routes {
			routes[i] = "{" + r.String() + "}"
			if r.needsAnswer() {
				routes[i] = "{" + r.String() + ", answer: {}}"
			}
		}
		target := fmt.Sprintf("host: %q", a.Subject)
		if a.Service != "" {
			target = fmt.Sprintf("service: %q, port: %d", a.Service, a.Port)
		} else if a.Match != "" {
			target = fmt.Sprintf("match: %q, port: %d", a.Match, a.Port)
		}
		return fmt.Sprintf("systems: [{%s, routes: [%s]}]", target, strings.Join(routes, ", "))
	case UnansweredExec:
		return fmt.Sprintf(`exec: [{command: %q, stdout: ""}]`, a.Subject)
	case UnansweredLog:
		return fmt.Sprintf(`logs: [{container: %q, text: ""}]`, a.Subject)
	}
	return ""
}

// Text returns the problem and its remedy. If the remedy is a stub, where tells the user which file
// to put the snippet in.
func (a Advice) Text(where string) string {
	if snippet := a.Snippet(); snippet != "" {
		return a.Problem() + ": " + where + "\n  " + snippet
	}
	if a.Kind == MissingCapability {
		return a.Problem() + ": " + capability.Remedy
	}
	if a.Kind == SkippedWebhooks {
		return fmt.Sprintf("%s: to stub them so that they allow every request, add under given: webhooks: [{name: %s}]", a.Problem(), strings.Join(a.Names, "}, {name: "))
	}
	return a.Problem()
}

// String returns the advice as it appears in Result.Remarks.
func (a Advice) String() string { return a.Text(AddSystems) }

// plainPath matches the paths that need no quotes in a YAML flow mapping.
var plainPath = regexp.MustCompile(`^/[\w./-]*$`)

// String returns the route as a YAML key and value.
func (r Route) String() string {
	if plainPath.MatchString(r.Target) && !protocol.IsText(strings.ToUpper(r.Keyword)) {
		return r.Keyword + ": " + r.Target
	}
	return r.Keyword + ": " + strconv.Quote(r.Target)
}

// MatchesHost reports whether a request's host matches a scenario's pattern. A pattern without a
// port matches any port.
func MatchesHost(pattern, host string) bool {
	if !strings.Contains(pattern, ":") {
		host, _, _ = strings.Cut(host, ":")
	}
	same, err := path.Match(pattern, host)
	return same && err == nil
}
