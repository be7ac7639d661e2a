package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var certificateDates = &patch.Patch{
	Name:      "certificate-dates",
	Purpose:   "lets a suite accept a certificate that a started program has just made by the real clock",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("crypto/x509/verify.go", "Certificate.isValid").Prepend(`opts = atTimeOfProgram(c, opts)`),
	},
	Adds: added("crypto/x509/vmreplay.go"),
}
