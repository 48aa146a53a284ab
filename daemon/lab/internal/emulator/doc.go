// Package emulator is an Ethernet switch in user space that delays and drops frames. It needs neither netem nor
// /dev/net/tun, so it works in a user namespace.
//
//	veth port -> packet socket -> sender's shaper -> receiver's shaper -> queue -> packet socket -> veth port
//
// The caller takes the ports of the affected nodes off their bridge. The emulator carries the frames from and to those
// ports, and all other traffic stays in the kernel. A delay counts from the kernel's timestamp of the frame. A batch of
// segmentation offload passes as one frame, unless the caller disables offload; see [NeedsSingleFrames].
//
// The emulator is a process of its own, because it competes with daemons at real-time priority, and all threads of a Go
// process must have one priority. [Process] controls it, and [Main] is its main function.
package emulator
