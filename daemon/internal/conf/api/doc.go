// Package api defines the requests that corosyncctl sends to the local daemon, and their responses. Both are JSON
// in the body of ipcmsg.ViewReqConfig. Package transaction serves them. Fields may be added, but never changed.
package api
