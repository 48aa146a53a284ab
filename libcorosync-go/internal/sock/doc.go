// Package sock has the parts of local stream sockets that both local protocols need and package unix lacks:
//
//   - addresses of full length, and credentials
//   - the listener, and the reading of a handshake
//   - calls that allocate nothing
//   - waiting that a context can end
//
// qbipc and coroipc call it, and own what is sent. It keeps no global state except descriptors that wait to be closed (Guard).
package sock
