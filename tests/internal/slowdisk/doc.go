// Package slowdisk gives a test node a disk whose flushes can be delayed or blocked.
//
// The disk is ext4 on a loop device, whose backing file the test serves through FUSE. The delay therefore applies to
// fsync and O_DSYNC alike, costs no CPU, and puts the caller into uninterruptible sleep. Unlike a frozen file system,
// a hung disk does not outlive a test that is killed.
package slowdisk
