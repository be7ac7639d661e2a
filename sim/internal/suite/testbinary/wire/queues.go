package wire

import "time"

// A QueueState says whether the controller behind a work queue is at rest. Its times count from the start of the run.
type QueueState struct {
	Name string
	// OfControllerRuntime is false for a queue whose workers the program has written itself, with only client-go.
	OfControllerRuntime bool `json:",omitempty"`
	// LastUsed is the time of the last operation of the queue.
	LastUsed time.Duration
	// IsStopped reports that the workers have returned, as they do when their context ends. Nobody takes the pending keys then.
	IsStopped bool `json:",omitempty"`
	// Pending holds the keys that are queued, waiting or running.
	Pending []PendingKey `json:",omitempty"`
	// EndedWorkers holds the workers whose goroutines have ended in the middle of a reconcile.
	EndedWorkers []EndedWorker `json:",omitempty"`
}

// A KeyState says why a key is pending.
type KeyState string

// The values of KeyState. A key that is in several states has the first of them.
const (
	KeyRunning KeyState = "running"
	KeyQueued  KeyState = "queued"
	// KeyWaiting means that the key becomes queued at PendingKey.Due.
	KeyWaiting KeyState = "waiting"
)

// RecentReconciles is the greatest length of PendingKey.Reconciled.
const RecentReconciles = 3

// A PendingKey is a key that a controller is reconciling, or is going to reconcile without any further event.
type PendingKey struct {
	Key   string
	State KeyState
	// Due is set for KeyWaiting. IsRetry then reports that the rate limiter has chosen the delay, as it does after an error.
	Due     time.Duration `json:",omitempty"`
	IsRetry bool          `json:",omitempty"`
	// Reconciled holds the times at which the last finished reconciles of the key began, oldest first.
	Reconciled []time.Duration `json:",omitempty"`
}

// An EndedWorker is a goroutine that runtime.Goexit or a panic has ended while it held a key. A strict mock does that with
// a call of Fatal.
type EndedWorker struct {
	Key string
	// Message and Place are those of the last assertion that failed in that reconcile. They are empty if none did.
	Message string    `json:",omitempty"`
	Place   StackLine `json:",omitzero"`
}

// A ResyncScope selects the keys that SearchSettings.ResyncAt enqueues again.
type ResyncScope int

// The values of ResyncScope.
const (
	// ResyncControllerRuntime selects each key that a controller of controller-runtime has reconciled.
	ResyncControllerRuntime ResyncScope = iota
	// ResyncAllQueues also selects each key that any other work queue has handed out.
	ResyncAllQueues
	// ResyncWaitingKeys selects only the keys in the state KeyWaiting, so their requeues come early.
	ResyncWaitingKeys
)
