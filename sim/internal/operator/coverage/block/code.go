package block

import "embed"

// BlockCode holds this package's Go files. They decide what is compiled into an operator, so its cache key covers them.
//
//go:embed *.go
var BlockCode embed.FS
