// Vmload runs the workloads of the VM tests inside a guest.
//
//	vmload write DIR PREFIX   append to DIR/records under a POSIX lock; log completed writes to PREFIX.acked
//	vmload soak PREFIX        use CPG and cmap, and fail on a stall; report to PREFIX.progress
//	vmload hold FILE MARKER   lock FILE, create MARKER and keep the lock
//	vmload trylock FILE       print whether the lock on FILE is busy or free
//	vmload registers PORT     perform the checkpoint calls that the host sends over a serial port
//
// The write and soak workloads run until PREFIX.stop exists, and then create PREFIX.stopped. PREFIX is in
// a directory of the host, so the reports survive a power cut.
package main
