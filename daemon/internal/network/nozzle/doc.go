// Package nozzle manages the tap device whose Ethernet frames travel over the knet links, as upstream's libnozzle does.
//
//	applications ── kernel ── tap ── Device ── knet.Handle ── other nodes
//
// Frames are read and written on the event loop; knet addresses and throttles them. Creating or removing the interface
// waits for the kernel and for scripts, so it runs off the loop, one step at a time.
package nozzle
