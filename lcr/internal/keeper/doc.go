// Package keeper ends the whole process tree of an AMF component, also when the service has been killed or hangs.
//
//	service -- deadlines, pidfds --> keeper process --> start command --> its descendants
//
// The keeper is this executable, started again under another name. It is a child subreaper, so every orphaned descendant becomes
// its child, whatever session it is in. It kills all of them when its deadline passes or its socket is closed, and exits once
// it has no child left. That needs no cgroup, namespace or capability.
//
// The keeper inherits the priority of the service, so a busy component cannot delay it.
package keeper
