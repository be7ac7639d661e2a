package engine

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// A pattern is the point of a fault that names its object with "*", by its owner, or in both ways:
// "operator: update Pod shop/web-* status owned by Deployment web #2". Its number counts the decisions of all
// matching objects together, in the order in which they arise.
type pattern struct {
	Point
	ownerKind, ownerName string
	fault                *faultState
}

// patternOf returns the pattern in a fault's point, or nil if the point names one decision. The point of a call is never a
// pattern, because "*" is ordinary text in an SQL statement.
func patternOf(f *faultState) *pattern {
	process, action, _ := strings.Cut(f.Point, ": ")
	action, number, _ := strings.Cut(action, " #")
	action, owner, hasOwner := strings.Cut(action, " owned by ")
	words := strings.Fields(action)
	n, err := strconv.Atoi(number)
	if err != nil || len(words) < 3 || words[0] == VerbCall || !hasOwner && !strings.Contains(words[2], "*") {
		return nil
	}
	p := &pattern{Point: Point{process, words[0], words[1], words[2], strings.Join(words[3:], " "), n}, fault: f}
	p.ownerKind, p.ownerName, _ = strings.Cut(owner, " ")
	return p
}

// patterns holds the patterns of a schedule, and what they need to know about objects.
type patterns struct {
	all []*pattern
	// The latest metadata of each object. A deleted object stays, because a request or an event may still name it.
	byRef map[Ref]map[string]any
	byUID map[string]map[string]any
}

// addPattern arms a fault whose point is a pattern, and ignores any other.
func (e *Engine) addPattern(f *faultState) {
	p := patternOf(f)
	if p == nil {
		return
	}
	if e.patterns == nil {
		e.patterns = &patterns{byRef: map[Ref]map[string]any{}, byUID: map[string]map[string]any{}}
		e.trace.Matches = map[string][]Point{}
	}
	e.patterns.all, e.trace.Matches[f.Point] = append(e.patterns.all, p), nil
}

// observe records a revision that is being written. The receiver and the revision may be nil.
func (s *patterns) observe(r Revision) {
	if s == nil || r == nil {
		return
	}
	metadata, _ := r.Content()["metadata"].(map[string]any)
	s.byRef[r.Ref()], s.byUID[textAt(metadata, "uid")] = metadata, metadata
}

// matchPatterns counts a new decision for each pattern that it matches, and schedules the fault whose number is reached.
// A decision keeps the fault that it already has.
func (e *Engine) matchPatterns(at Point, w work) {
	for _, p := range e.patterns.all {
		matches := e.trace.Matches[p.fault.Point]
		isArmed := len(matches) < p.N && (p.fault.Delay > 0 || p.fault.Effect != nil)
		if !isArmed || p.Process != at.Process || p.Verb != at.Verb || p.Kind != at.Kind || p.Detail != at.Detail {
			continue
		}
		key, metadata := e.objectAt(at, w)
		if !wildcard.Match(p.Object, key) || p.ownerKind != "" && !e.patterns.isOwned(p, ParseKey(at.Kind, key).Namespace, metadata, nil) {
			continue
		}
		e.trace.Matches[p.fault.Point] = append(matches, at)
		if len(matches)+1 == p.N && e.faultAt(at) == nil {
			e.schedule[at.String()] = p.fault
		}
	}
}

// objectAt returns the key and the metadata of a decision's object. An object that is being created exists only in the
// request, where its generateName may stand for its name.
func (e *Engine) objectAt(at Point, w work) (key string, metadata map[string]any) {
	if r, ok := w.(*request); ok && at.Verb == "create" && at.Detail == "" {
		var object struct{ Metadata map[string]any }
		if body, err := e.cfg.Server.JSON(r.req); err == nil && json.Unmarshal(body, &object) == nil {
			return Ref{Namespace: r.info.Namespace, Name: cmp.Or(r.info.Name, textAt(object.Metadata, "generateName"))}.Key(), object.Metadata
		}
	}
	return at.Object, e.patterns.byRef[ParseKey(at.Kind, at.Object)]
}

// isOwned reports whether a pattern's owner owns an object, directly or through others. seen holds the UIDs on the way
// there, because references may form a cycle.
func (s *patterns) isOwned(p *pattern, namespace string, metadata map[string]any, seen []string) bool {
	references, _ := metadata["ownerReferences"].([]any)
	return slices.ContainsFunc(references, func(item any) bool {
		owner, _ := item.(map[string]any)
		if textAt(owner, "kind") == p.ownerKind && wildcard.Match(strings.TrimPrefix(p.ownerName, namespace+"/"), textAt(owner, "name")) {
			return true
		}
		uid := textAt(owner, "uid")
		return !slices.Contains(seen, uid) && s.isOwned(p, namespace, s.byUID[uid], append(slices.Clip(seen), uid))
	})
}

func textAt(object map[string]any, field string) string {
	text, _ := object[field].(string)
	return text
}
