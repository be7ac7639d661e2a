// Package symptom lets a data race, a piece of advice or the finding of a probe stand in for the failure of a test. No test objects
// to these, but with such a failure the shrinker, the replay and the timelines can treat them like any race.
package symptom
