// Package await is how tests wait for a state that no channel announces.
//
// A timeout detects a hang; it is not a speed target. The package is not internal because the tests of daemon, lcr and
// libcorosync-go use it too.
package await
