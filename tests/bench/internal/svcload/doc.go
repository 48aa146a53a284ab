// Svcload is the client of the benchmarks of replicated services. It prints its results as lines of key=value.
//
//	svcload [flags] ckpt      overwrite one checkpoint section per client
//	svcload [flags] lock      lock and unlock one resource per client
//	svcload [flags] etcd      put one key per client, over etcd's gRPC API
//	svcload [flags] put       the same with the key-value service; also get, watch, fill-keys and list-keys
//	svcload [flags] contend   lock and unlock one resource for all clients
//	svcload [flags] etcd-get  get with etcd; also etcd-watch and etcd-contend
//	svcload [flags] leader    report whether the etcd member is the leader
//	svcload [flags] fill      create checkpoint sections
//	svcload [flags] verify    check the sections of fill
//	svcload [flags] stalls    report the longest pauses of checkpoint writes and CPG messages, until SIGTERM
//
// Apart from store.go, it uses only the API of the latest release, so that it can be built with that release too.
package main
