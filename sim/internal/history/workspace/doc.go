// Package workspace holds the files of a search.
//
// For "vmreplay try --keep vmreplay", the scenario gear-created is first written to the setup.RunFolder, a temporary folder from
// which every run reads. Once the scenario has passed and has learned its checks, Folders copies it to
// vmreplay/scenarios, with paths that are valid from there. A finding goes to vmreplay/found as a regression test, or to
// the user's cache if there is no --keep. For init, the Installer also writes vmreplay.yaml.
//
// A file that the user has edited is never overwritten. See generated.Write.
package workspace
