package page

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

const (
	// maxSteps bounds the steps of a sequence diagram.
	maxSteps = 14
	// maxEach bounds the steps that one rule selects: the faults, the user's actions, and so on.
	maxEach = 5
	// maxSubjects is how many of the objects that differ count as involved. The first are the most telling.
	maxSubjects = 2
	// maxRepeats is how often a diagram shows the same request or event with the same outcome.
	maxRepeats = 2
)

// A relevance says why a step is in a diagram. If there are too many steps, the lesser ones are left out.
type relevance int

const (
	background relevance = iota + 1 // what else the operator does to the objects involved
	reaction                        // what leads to an essential step or follows from it, and the writes of the wrong objects
	essential                       // the user's actions, the faults, and the steps that the check objects to
)

// A selection picks the steps of a failing run that explain the failure.
type selection struct {
	*record.Record
	operators []string
	failure   overview.PageFailure
	at        float64 // when the check fails
	// end is the number of steps up to the failure, and trigger the step from which the run goes wrong.
	end, trigger int
	faults       []int
	// subjects are the objects that end up wrong, and touched those that an essential step is about.
	subjects, touched map[engine.Ref]bool
	picked            map[int]relevance
	// repeats counts, for the last step that is shown of a loop, the further ones.
	repeats map[int]int
}

// selectSteps picks the steps that explain a check that fails at the given time. If they do not fit, it
// follows only the first object that differs.
func selectSteps(r *record.Record, operators []string, failure overview.PageFailure, at float64) *selection {
	s := pickAll(r, operators, failure, at)
	if len(s.picked) > maxSteps && len(failure.Differences) > 1 {
		failure.Differences = failure.Differences[:1]
		s = pickAll(r, operators, failure, at)
	}
	s.trim()
	return s
}

func pickAll(r *record.Record, operators []string, failure overview.PageFailure, at float64) *selection {
	s := &selection{
		Record: r, operators: operators, failure: failure, at: at,
		subjects: map[engine.Ref]bool{}, touched: map[engine.Ref]bool{}, picked: map[int]relevance{}, repeats: map[int]int{},
	}
	s.end, _ = slices.BinarySearchFunc(r.Steps, at, func(step record.Step, at float64) int { return cmp.Or(cmp.Compare(step.At, at), -1) })
	for i := range r.Steps {
		if r.Steps[i].Fault != "" && r.Steps[i].Raised <= at { // a delayed step may arrive after the failure that it causes
			s.faults = append(s.faults, i)
		}
	}
	if r.Tester != "" {
		s.pickRace()
		return s
	}
	s.pickEssential()
	s.pickLinked()
	s.pickInvolved()
	return s
}

// steps returns the indices of the picked steps, in order.
func (s *selection) steps() []int { return slices.Sorted(maps.Keys(s.picked)) }

func (s *selection) pick(r relevance, steps ...int) {
	for _, i := range steps {
		if i < s.end || slices.Contains(s.faults, i) {
			s.picked[i] = max(s.picked[i], r)
		}
	}
}

// where returns the steps up to the failure that satisfy is.
func (s *selection) where(is func(*record.Step) bool) (all []int) {
	for i := range s.end {
		if is(&s.Steps[i]) {
			all = append(all, i)
		}
	}
	return all
}

func (s *selection) byOperator(step *record.Step) bool {
	return slices.Contains(s.operators, step.Process)
}

// isRequest reports whether a step is a request or call of the operator that its reconciles may have made,
// as opposed to its informers, leader election and event recorder.
func (s *selection) isRequest(step *record.Step) bool {
	if !s.byOperator(step) || step.Kind == "" || step.Kind == "Lease" || step.Kind == "Event" {
		return false
	}
	return engine.IsWrite(step.Verb) || step.Verb == "get" || step.Verb == engine.VerbCall || step.Verb == "list" && step.Exchange != nil && len(step.Exchange.Code) > 0
}

// pickEssential picks the user's actions, the faults and the steps that the check objects to. It derives
// the trigger and the objects involved from them.
func (s *selection) pickEssential() {
	blamed := s.blamed()
	for _, d := range s.failure.Differences {
		if len(s.subjects) < maxSubjects {
			s.subjects[d.Object] = true
		}
	}
	for _, i := range blamed {
		for _, ref := range objectsOf(&s.Steps[i]) {
			s.subjects[ref] = true
		}
	}
	actions := s.actions()
	if len(s.faults) > 0 {
		s.trigger = min(s.faults[0], s.end)
	} else if len(actions) > 0 {
		s.trigger = actions[len(actions)-1]
	}
	s.pick(essential, slices.Concat(last(actions, maxEach), ends(s.faults, maxEach), blamed)...)
	for i := range s.picked {
		for _, ref := range objectsOf(&s.Steps[i]) {
			s.touched[ref] = true
		}
	}
}

// actions returns the user's actions, without those that only prepare the cluster: of the actions before the
// operator's first write, it returns the last, and those about the same object or a subject.
func (s *selection) actions() []int {
	all := s.where(func(step *record.Step) bool { return step.Process == engine.User && step.Verb != "mark" })
	writes := s.where(func(step *record.Step) bool { return s.isRequest(step) && len(step.Changes) > 0 })
	if len(writes) == 0 {
		return all
	}
	n, _ := slices.BinarySearch(all, writes[0])
	if n == 0 {
		return all
	}
	awaited := &s.Steps[all[n-1]]
	return slices.DeleteFunc(all, func(i int) bool {
		step := &s.Steps[i]
		return step.At < awaited.At && !slices.Equal(objectsOf(step), objectsOf(awaited)) && !s.isAbout(step, s.subjects)
	})
}

// blamed returns the steps that the check objects to: the one that violated it, and the events that should
// have enqueued a key. If nothing else points to an object, it returns the operator's last request.
func (s *selection) blamed() []int {
	all := s.where(func(step *record.Step) bool { return pointOf(step) == s.failure.After })
	for _, k := range s.Keys {
		if slices.Contains(s.operators, k.Process) && len(k.Missed) > 0 {
			all = append(all, k.Missed[0])
		}
	}
	if len(all) == 0 && len(s.failure.Differences) == 0 {
		return last(s.where(s.isRequest), 1)
	}
	return all[:min(len(all), maxEach)]
}

// pickLinked picks the write behind each essential event, the events that tell the operator of the user's
// recent actions, the operator's restarts, its first request after the last fault, and the steps that
// change what the check reads.
func (s *selection) pickLinked() {
	recent := s.trigger
	for _, i := range s.actions() {
		if i <= s.trigger {
			recent = i
		}
	}
	for _, l := range s.Links {
		switch {
		case l.Sort != record.LinkWrite || !s.byOperator(&s.Steps[l.To]):
		case s.picked[l.To] == essential:
			s.pick(reaction, l.From)
			if s.Steps[l.To].Fault != "" { // the cache is stale from this write on
				s.trigger = min(s.trigger, l.From)
			}
		case s.picked[l.From] == essential && l.From >= recent && !s.byOperator(&s.Steps[l.From]) && s.isAbout(&s.Steps[l.To], s.touched):
			s.pick(reaction, l.To)
		}
	}
	s.pick(reaction, last(s.where(func(step *record.Step) bool {
		return s.byOperator(step) && (step.Verb == engine.VerbStop || step.Verb == engine.VerbStart && step.N > 1)
	}), maxRepeats)...)
	if len(s.faults) > 0 {
		next := slices.DeleteFunc(s.where(s.isRequest), func(i int) bool { return i <= s.faults[len(s.faults)-1] })
		s.pick(background, next[:min(len(next), 1)]...)
	}
	var changes []int
	for _, v := range s.Values {
		if v.Check == s.failure.Check && v.Step >= 0 && v.Step < s.end {
			changes = append(changes, v.Step)
		}
	}
	s.pick(reaction, last(changes, maxEach)...)
}

// pickInvolved picks the requests and events of the objects involved from the trigger on, the operator's
// last write of each subject before it, and its last request if that fails.
func (s *selection) pickInvolved() {
	for ref := range s.subjects {
		writes := s.where(func(step *record.Step) bool {
			return s.byOperator(step) && len(step.Changes) > 0 && slices.Contains(objectsOf(step), ref)
		})
		before, _ := slices.BinarySearch(writes, s.trigger)
		s.pick(reaction, last(writes[:before], 1)...)
	}
	if i := last(s.where(s.isRequest), 1); len(i) > 0 && s.Steps[i[0]].Failed && s.silentAfter(i[0]) { // the operator may have given up here
		s.pick(reaction, i...)
	}
	if s.failure.After.Verb == "create" { // the check may object to the number of such objects
		s.pick(reaction, last(s.where(func(step *record.Step) bool {
			return s.byOperator(step) && step.Verb == "create" && step.Kind == s.failure.After.Kind && len(step.Changes) > 0
		}), maxEach)...)
	}
	shown := map[[2]string][]int{}
	for i := s.trigger; i < s.end; i++ {
		step := &s.Steps[i]
		r := s.involvement(step)
		if r == 0 {
			continue
		}
		name := [2]string{pointOf(step).Name(), step.Outcome}
		if same := shown[name]; len(same) >= maxRepeats && s.picked[i] == 0 {
			s.repeats[same[len(same)-1]]++
			continue
		}
		shown[name] = append(shown[name], i)
		s.pick(r, i)
	}
}

// involvement returns the relevance of a step after the trigger, or 0.
func (s *selection) involvement(step *record.Step) relevance {
	subject := s.isAbout(step, s.subjects)
	comesOrGoes := func(c record.Change) bool { return c.Type != engine.Modified }
	switch {
	case !subject && !s.isAbout(step, s.touched):
	case s.isRequest(step) && subject && len(step.Changes) > 0:
		return reaction
	case s.isRequest(step):
		return background
	case s.byOperator(step) && step.Verb == engine.VerbDeliver && step.Detail == engine.Deleted:
		return reaction
	case s.byOperator(step) && step.Verb == engine.VerbDeliver && step.Detail == engine.Added:
		return background
	case subject && slices.ContainsFunc(step.Changes, comesOrGoes):
		return reaction
	}
	return 0
}

func (*selection) isAbout(step *record.Step, objects map[engine.Ref]bool) bool {
	return slices.ContainsFunc(objectsOf(step), func(ref engine.Ref) bool { return objects[ref] })
}

// trim leaves out the least relevant steps until the rest fits. Of equally relevant ones it keeps the
// first and the last.
func (s *selection) trim() {
	for r := background; r < essential && len(s.picked) > maxSteps; r++ {
		all := slices.DeleteFunc(s.steps(), func(i int) bool { return s.picked[i] != r })
		kept := ends(all, max(len(all)-(len(s.picked)-maxSteps), 0))
		for _, i := range all {
			if !slices.Contains(kept, i) {
				delete(s.picked, i)
			}
		}
	}
}

// minSilence is how long, in microseconds, the operator must make no request to count as silent.
const minSilence = 1e6

// silentAfter reports whether the operator is silent from a step until the failure.
func (s *selection) silentAfter(step int) bool {
	requests := s.where(s.isRequest)
	return s.at-s.Steps[step].At >= minSilence && (len(requests) == 0 || requests[len(requests)-1] <= step)
}

// objectsOf returns the objects that a step changes or, if there are none, the one that it names.
func objectsOf(step *record.Step) (all []engine.Ref) {
	for _, c := range step.Changes {
		all = append(all, engine.ParseKey(c.Kind, c.Key))
	}
	if len(all) == 0 && step.Kind != "" && step.Object != "" {
		all = append(all, engine.ParseKey(step.Kind, step.Object))
	}
	return all
}

func pointOf(s *record.Step) engine.Point {
	return engine.Point{Process: s.Process, Verb: s.Verb, Kind: s.Kind, Object: s.Object, Detail: s.Detail, N: s.N}
}

// last returns the last n elements of a list, or all of a shorter one.
func last(list []int, n int) []int { return list[max(len(list)-n, 0):] }

// ends returns at most n elements of a list, half from its start and half from its end.
func ends(list []int, n int) []int {
	if len(list) <= n {
		return list
	}
	return slices.Concat(list[:(n+1)/2], last(list, n/2))
}
