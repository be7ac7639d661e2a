package bugreport

import "github.com/vmreplay/vmreplay/sim/internal/util/mask"

// Redact replaces the credentials in a text.
func Redact(text string) string { return mask.Foreign(text) }
