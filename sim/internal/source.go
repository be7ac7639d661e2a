// Package internal provides the source of the packages below it that are compiled into users' binaries: see package copies.
package internal

import "embed"

// Source holds those packages by their paths below this folder, with their tests.
//
//go:embed agent engine/apifault suite/testbinary
var Source embed.FS
