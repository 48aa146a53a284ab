// Package seed gives randomized tests their seeds.
//
// In the environment, SEED selects one seed, and SEEDS and FIRST a range. The package is not internal because the tests of
// daemon, lcr and libcorosync-go use it too.
package seed
