// Package replies proposes what a healthy application would answer to an operator's request. It reads the
// operator's source: the type that the reply is decoded into, the text that the code looks for, and the
// replies in its tests. It works on syntax alone, so it may be wrong; a run decides among the proposals.
//
// The pods of a replicated application do not all give the same reply: if three pods all claimed to be the leader,
// the operator would see a split brain. A reply to an HTTP request or to Redis's INFO may therefore depend on the pod:
//
//   - If the code compares a field with a constant, the first pod has that value. The others have another constant of
//     the field's type, or "other".
//   - If the code reads a boolean, the first pod differs from the others.
//   - If the code reads a list, the list has an item for each running pod.
//   - If the code compares a number with a length or with the replicas, the number is that of the running pods.
//   - If the code compares a field with a name or an IP address, the field names the first pod, or the pod that answers.
//
// Such a reply is a template for a fake application, so it stays correct when the object is scaled. In the template,
// peers holds the running pods that have the same top-level owner, sorted by name:
//
//	{role: "${pod.metadata.name == peers[0].metadata.name ? 'leader' : 'follower'}"}
//
// A reply does not react to commands, so an operator that moves the leader and waits for the result needs a written
// fake. The fields of a reply are looked for only in the packages that send the request. A command in a pod has the
// same output in all pods, and gRPC and SQL get no proposal. The caller limits the runs that try the proposals, and
// derives nothing for a port at which the project file has an application.
package replies

import (
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
)

// The AppRequest.Keyword of a command in a pod, and of a Redis command.
const (
	Exec  = "exec"
	Redis = "redis"
)

// An AppRequest is something that an operator asked for.
type AppRequest struct {
	Keyword string // as in a stub's route, or Exec
	Target  string // a path or a command
	// Stacks are the call stacks that sent the request, if they are known. Each has the innermost frame first.
	Stacks [][]callstack.Frame
}

// A Reply is one proposal.
type Reply struct {
	Answer any    // text, or decoded JSON
	From   string // where it comes from, such as "the type Health (internal/client.go:20)"
	// PerPod reports that Answer is a template for a route of an application, because it depends on the pods.
	PerPod bool
}

// maxFromTests limits the replies that are taken from tests, which also hold many unhealthy ones.
const maxFromTests = 2

// For returns the replies to try for a request, the most promising first.
func (s *Proposer) For(r AppRequest) []Reply {
	var all []Reply
	switch r.Keyword {
	case Redis:
		if strings.HasPrefix(strings.ToUpper(r.Target), "INFO") {
			all = s.infoReplies()
		}
	case Exec:
		near := s.withCallers(s.mentioning(commandWords(r.Target)))
		all = slices.Concat(s.decodedReplies(near, commandWords(r.Target)), s.textReplies(s.withCallees(near)))
	case "sql", "grpc": // stubs fill in the columns and the message of an empty answer
	default:
		near := s.frames(r.Stacks)
		if len(near) == 0 {
			near = s.withCallers(s.mentioning(pathWords(r.Target)))
		}
		all = s.decodedReplies(near, pathWords(r.Target))
		if len(all) == 0 {
			all = s.textReplies(near[:min(len(near), 1)])
		}
	}
	return distinct(all)
}

func distinct(replies []Reply) (all []Reply) {
	for _, reply := range replies {
		if !slices.ContainsFunc(all, func(known Reply) bool { return reflect.DeepEqual(known.Answer, reply.Answer) }) {
			all = append(all, reply)
		}
	}
	return all
}

// decodedReplies returns values of the types that some code decodes JSON into, and the JSON in tests that fits
// these types or stands beside the words of the request.
func (s *Proposer) decodedReplies(near []site, words []string) []Reply {
	types, usageOf := s.decodedTypes(near), s.usages(near)
	if len(types) == 0 {
		return s.testReplies(words, nil)
	}
	var names []string
	for _, t := range types {
		names = append(names, t.describe())
	}
	from := "the type " + strings.Join(names, " and ")
	build := func(f flavour, pods *podBuilder) (merged any) {
		for _, t := range types {
			b := builder{source: s, flavour: f, usageOf: usageOf, pods: pods}
			merged = merge(merged, b.value(t, ""))
		}
		return merged
	}
	var fixed []Reply
	for _, f := range flavours {
		fixed = append(fixed, Reply{Answer: build(f, nil), From: from})
	}
	perPod := podReplies(from, func(pods *podBuilder) any { return build(flavour{}, pods) })
	return slices.Concat(fixed[:1], perPod, s.testReplies(words, fixed[0].Answer), fixed[1:])
}

// merge combines the values of two types that the replies to one path are decoded into.
func merge(a, b any) any {
	first, isObject := a.(map[string]any)
	second, _ := b.(map[string]any)
	if a == nil {
		return b
	}
	if isObject {
		for name, value := range second {
			first[name] = merge(first[name], value)
		}
	}
	return a
}

// pathWords returns the longest part of a path without wildcards, as a program would spell it.
func pathWords(path string) []string {
	longest := slices.MaxFunc(strings.Split(path, "*"), func(a, b string) int { return len(a) - len(b) })
	longest = strings.TrimSuffix(longest, "/")
	if len(longest) < 3 {
		return nil
	}
	return []string{longest}
}

// commandWords returns the words of a command, without those of a shell around it.
func commandWords(command string) []string {
	return slices.DeleteFunc(strings.Fields(command), func(word string) bool {
		return len(word) < 3 || strings.Contains(word, "*") || slices.Contains([]string{"bash", "/bin/bash", "/bin/sh"}, word)
	})
}
