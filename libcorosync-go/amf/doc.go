// Package amf is for programs that stand in for each other. The service starts them on their nodes, and tells each which work is
// its own. When one fails, or its node does, another one has its work.
//
//	err := amf.Component{Assign: func(w amf.Work) error {
//		if w.Role == amf.Active {
//			return serve(w.Attributes["ip"])
//		}
//		return nil
//	}}.Run(ctx)
//
// amf.conf(5) says which programs there are, and which work. "corosync-cfgtool --load openais_amf" starts the service on a node,
// and that starts the programs.
//
// The service kills a component that ends its Run or reports an error, with all its descendants, before another one gets its work.
//
// # Leases and fencing tokens
//
// Assignments are held under the lease of their node. If the node is partitioned, or its daemon or service hangs, the component is
// killed when the lease ends, which is before another one becomes active. Run also watches the lease itself: it closes [Work.Lost],
// calls Withdraw and returns [ErrLost]. Pass [Work.Token] to shared resources, which should reject tokens below the highest they
// have seen. docs/leases.md has the timing and the assumptions.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning], [ErrLost] and the result codes of package cserr.
package amf
