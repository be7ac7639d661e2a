package apifault

import "embed"

// Source holds the files that a test binary gets.
//
//go:embed etcd.go point.go refusal.go watch.go
var Source embed.FS
