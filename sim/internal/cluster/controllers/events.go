package controllers

import (
	"strconv"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/record"
)

// These are client-go's defaults. A recorder combines the Events of one object and reason once it has
// seen combineAtMessages different messages, and starts again after forgetEventsAfter without such an Event.
const (
	combineAtMessages = 10
	forgetEventsAfter = 10 * time.Minute
)

// combineEventsDeterministically configures the recorder of a controller that has not started yet.
//
// Each time the recorder combines an Event, it forgets one earlier message in map order. If a message
// then recurs, as "Create Pod db-0" does in a rolling update, it is combined only if it was forgotten.
// With similarEvents, such a message is always combined.
func combineEventsDeterministically(controller any) error {
	broadcaster, err := fieldOf[record.EventBroadcaster](controller)
	if err != nil {
		return err
	}
	options, err := fieldOf[record.CorrelatorOptions](*broadcaster)
	if err != nil {
		return err
	}
	options.MaxEvents = combineAtMessages
	options.MaxIntervalInSeconds = int(forgetEventsAfter.Seconds())
	options.KeyFunc = similarEvents{}.keys
	return nil
}

// similarEvents holds the Events that a recorder may combine, by group. Only the recorder's goroutine uses it.
type similarEvents map[string]*eventGroup

// An eventGroup describes the recent Events of one object and reason.
type eventGroup struct {
	messages sets.Set[string]
	combined int
	latest   time.Time
}

// keys is a record.EventAggregatorKeyFunc. It returns the default keys until a group is combined,
// and from then on a new message key for every Event.
func (s similarEvents) keys(event *v1.Event) (groupKey, messageKey string) {
	groupKey, messageKey = record.EventAggregatorByReasonFunc(event)
	now := time.Now() //nolint:forbidigo // in a bubble, where it is virtual
	group := s[groupKey]
	if group == nil || now.Sub(group.latest) > forgetEventsAfter {
		group = &eventGroup{messages: sets.New[string]()}
		s[groupKey] = group
	}
	group.latest = now
	if group.messages.Len() < combineAtMessages {
		group.messages.Insert(messageKey)
		return groupKey, messageKey
	}
	group.combined++
	return groupKey, "combined Event " + strconv.Itoa(group.combined)
}
