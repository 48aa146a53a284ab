// Package bench puts the C daemon and ours side by side: the same stock client,
// on one machine, in turn, over and over, and reports ratios.
//
// Single timings on a shared machine say little. So both clusters stand at the
// same time, the one that is not measured idles, and each row is measured C,
// Go, C, Go, ...; what is reported is the median of each and the median of the
// ratios of neighbours. A ratio above 1 is always good for ours: throughput is
// Go/C, latency C/Go.
//
// The client is testdata/cpgload.c, compiled here against the installed libcpg.
// It owns what is counted; this package owns clusters, repetition and the table.
//
// The measurements need the build tag timing. main_test.go lists their flags.
//
// [TestLibraries] keeps the daemon and changes the client libraries instead: Debian's and ours in turn under one and the
// same program, on a daemon of each kind. What they cost beside messages is testdata/libload.c. [TestProtocols] changes the
// protocol that our library speaks to our daemon, and [TestSafeLatency] the delivery guarantee.
//
// [TestCkptbench] is about checkpoints: our service beside openais 1.1.4, with openais' own program and library.
//
// [TestEtcd], [TestReleasedServices] and [TestJoin] measure the replicated services: durable writes beside etcd, in-memory speed
// beside the latest release, and the cost of a state transfer. [TestSlowDisk], [TestHungDisk] and [TestCatchUp] add a faulty
// disk and a returning node. Their client is internal/svcload.
//
// [TestFailures] and [TestLiveUpgrade] measure interruptions of delivery, and [TestLargeRings] the time to form a ring.
// [TestLargeClusters] and [TestLossWithDelay] measure light load, a switch restart and loss.
//
// The tests named TestDelay... run on the networks of topology_test.go, which have delay or loss. Their latency client is
// testdata/cpgdelay.c.
//
// "make bench" sets -page to docs/performance.md, which describes the method. Each new table also rewrites that page's
// summary and chart, and the table in the README.
//
// It answers to test/cpgbench.c of corosync, which knows no second daemon.
package bench
