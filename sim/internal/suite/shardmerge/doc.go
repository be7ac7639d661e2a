// Package shardmerge records what each shard of a plain vmreplay test has planned and run, and merges those records into the
// verdict of the whole run.
//
// Package launch divides the packages, and package testbinary the tests and specs of a suite that --divide names. Merge relies on
// neither: each shard lists what the whole run would do and what the shard has done, and Merge compares the lists.
package shardmerge
