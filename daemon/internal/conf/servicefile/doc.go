// Package servicefile finds the executable or plug-in of a service, and checks whether this machine can run it. The
// supervisor, the configuration transactions and corosyncctl join share it, so that they agree.
//
// Its functions may block, and run off the event loop.
package servicefile
