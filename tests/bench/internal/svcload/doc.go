// Svcload is the client of the benchmarks of replicated services. It prints its results as lines of key=value.
//
//	svcload [flags] ckpt      overwrite one checkpoint section per client
//	svcload [flags] lock      lock and unlock one resource per client
//	svcload [flags] etcd      put one key per client, over etcd's gRPC API
//	svcload [flags] leader    report whether the etcd member is the leader
//	svcload [flags] fill      create checkpoint sections
//	svcload [flags] verify    check the sections of fill
//	svcload [flags] stalls    report the longest pauses of checkpoint writes and CPG messages, until SIGTERM
//
// It uses only the API of the latest release, so that it can be built with the client libraries of that release too.
package main
