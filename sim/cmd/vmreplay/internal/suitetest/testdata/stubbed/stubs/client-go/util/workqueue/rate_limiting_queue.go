// Package workqueue has what the patch work-queue needs.
package workqueue

import "time"

type RateLimiter interface{ When(any) time.Duration }

type RateLimitingQueueConfig struct{ Name string }

type RateLimitingInterface interface {
	Add(any)
	AddAfter(any, time.Duration)
	Done(any)
	Forget(any)
	Get() (any, bool)
}

func NewRateLimitingQueueWithConfig(RateLimiter, RateLimitingQueueConfig) RateLimitingInterface {
	return nil
}
