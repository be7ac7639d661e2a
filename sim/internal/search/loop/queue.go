package loop

import (
	"cmp"
	"slices"
)

func (r *request) compare(other *request) int {
	return cmp.Or(r.order.Priority-other.order.Priority, r.order.Turn-other.order.Turn, r.number-other.number)
}

// A queue holds the tasks that wait for a result. Their classes, shares and places are in order.go.
//
// It is a stride scheduler. Each class has a clock, which every run advances by its cost divided by the class's share,
// and the class with the earliest clock is due. A class without cases saves nothing up for later.
type queue struct {
	waiting [classes][]*T
	clocks  [classes]float64
	// now is the clock of the class that was due last.
	now float64
	// lastCost holds the cost of each class's latest run, which is the best guess for its next.
	lastCost [classes]int
	numbers  int
}

func (q *queue) nextNumber() int {
	q.numbers++
	return q.numbers
}

// add queues a task for the first case that it has asked for.
func (q *queue) add(t *T) {
	class := t.asked[0].order.Class
	q.clocks[class] = max(q.clocks[class], q.now)
	i, _ := slices.BinarySearchFunc(q.waiting[class], t, func(a, b *T) int { return a.asked[0].compare(b.asked[0]) })
	q.waiting[class] = slices.Insert(q.waiting[class], i, t)
}

func (q *queue) has(class Class) bool { return len(q.waiting[class]) > 0 }

// shareOf returns the current share of a class.
func (q *queue) shareOf(class Class) float64 {
	if class != Analysis {
		return shares[class]
	}
	others := 0.0
	for other := Analysis + 1; other < classes; other++ {
		if competes(other, q.has) {
			others += shares[other]
		}
	}
	return analysisShare(others)
}

// due returns the class whose turn it is, among those for which has is true. ok is false if there is none.
func due(clocks *[classes]float64, has func(Class) bool) (found Class, ok bool) {
	if has(First) {
		return First, true
	}
	for class := range classes {
		if competes(class, has) && (!ok || clocks[class] < clocks[found]) {
			found, ok = class, true
		}
	}
	return found, ok
}

// take removes and returns the task that is due, or nil.
func (q *queue) take() *T {
	class, ok := due(&q.clocks, q.has)
	if !ok {
		return nil
	}
	if class != First {
		q.clocks[class] = max(q.clocks[class], q.now) // Histories has stood still while it had to wait
		q.now = q.clocks[class]
	}
	return q.remove(class, 0)
}

// takeIf removes and returns the first task whose request matches, or nil.
func (q *queue) takeIf(matches func(*request) bool) *T {
	for class := range classes {
		if i := slices.IndexFunc(q.waiting[class], func(t *T) bool { return matches(t.asked[0]) }); i >= 0 {
			return q.remove(class, i)
		}
	}
	return nil
}

func (q *queue) remove(class Class, i int) *T {
	t := q.waiting[class][i]
	q.waiting[class] = slices.Delete(q.waiting[class], i, i+1)
	return t
}

// charge adds the cost of a run to its class.
func (q *queue) charge(class Class, cost int) {
	q.lastCost[class] = cost
	if class != First {
		q.clocks[class] += float64(cost) / q.shareOf(class)
	}
}

// wants reports whether a request is still of use, and whether its budget lasts beyond the cases that come before it.
func (q *queue) wants(r *request) bool {
	if r.isMoot() {
		return false
	}
	if r.Budget == nil {
		return true
	}
	left := r.Budget.Limit - r.Budget.Spent
	for _, tasks := range q.waiting {
		for _, t := range tasks {
			other := t.asked[0]
			if left <= 0 || other.compare(r) >= 0 {
				break
			}
			if other.Budget == r.Budget && !other.isMoot() {
				left -= other.Units
			}
		}
	}
	return left > 0
}

// forecast returns up to n requests, in the order in which they will probably be due. next are the further requests of
// the task whose case is due at the moment.
func (q *queue) forecast(next []*request, n int) (all []*request) {
	var lists [classes][]*request
	add := func(requests []*request) {
		for _, r := range requests {
			if list := &lists[r.order.Class]; len(*list) < n && q.wants(r) {
				*list = append(*list, r)
			}
		}
	}
	add(next)
	for class, tasks := range q.waiting {
		for i := 0; i < min(len(tasks), n) && len(lists[class]) < n; i++ {
			add(tasks[i].asked)
		}
	}
	clocks := q.clocks
	for len(all) < n {
		class, ok := due(&clocks, func(class Class) bool { return len(lists[class]) > 0 })
		if !ok {
			break
		}
		all, lists[class] = append(all, lists[class][0]), lists[class][1:]
		if class != First {
			clocks[class] = max(clocks[class], q.now) + float64(max(q.lastCost[class], leastCost))/q.shareOf(class)
		}
	}
	return all
}
