// Package bundle reads and writes bundles. A bundle is a zip archive with an operator's built programs, the
// files of its repository, and the answers of the go and git commands that a search needs. Whoever has it
// needs neither of those commands nor a checkout. A later version of vmreplay needs the go command; see Prebuilt.
//
// # Files of an earlier version
//
// A bundle holds programs that contain the isolation and the protocol of one version. A shard's journal holds results
// of one version's simulation. A later version opens both, but runs none of those programs and uses none of those
// results.
//
//   - For a bundle of any platform, it builds the operator, its companions and its last release from the sources in the
//     bundle, with the bundle's flags and git answers. That needs Go, and the operator's dependencies from the module
//     cache or a proxy, even if the repository vendors them.
//   - For the complete journals of all shards, merge takes their seed, budget and flags, and makes all runs itself.
//     That takes as long as one try, and needs the shards' checkout or bundle.
//
// If the build needs a file that the bundle lacks, such as a local module outside the repository, run vmreplay bundle
// again in the checkout. An unfinished shard continues only with the version that began it.
//
// merge refuses an operator whose commit or Go files differ from those of the shards, but it does not compare
// manifests. For shards of 9a7be061, it does not notice uncommitted edits in a checkout either, and without git it
// compares nothing.
package bundle
