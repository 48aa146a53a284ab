// Package component is for services of your own beside corosync: a state that all nodes keep equal,
// in a process of its own.
//
// Write the state as a [Service], and run it:
//
//	func main() {
//		server := component.Server{Name: "kv", Version: "1", Service: &store{values: map[string]string{}}}
//		if err := server.Run(component.Signals()); err != nil {
//			log.Fatal(err)
//		}
//	}
//
// Install the program as /usr/lib/corosync/components/kv on each node, and have the daemon run it:
//
//	corosync-cfgtool --load kv
//
// or with this in corosync.conf:
//
//	service {
//		name: kv
//	}
//
// Clients on any node use it by its name:
//
//	client, err := component.Dial(ctx, "kv", component.Options{})
//	answer, err := client.Change(ctx, []byte("set colour blue"))
//	answer, err = client.Ask(ctx, []byte("get colour"))
//
// Directory example/kv has all of this as a program to copy from.
//
// # What a service can rely on
//
//   - All nodes make the same changes in the same order.
//   - A node that comes later gets the state from another one. So does one that was cut off.
//   - Changes are made only where the cluster has quorum and the latest state. Elsewhere clients get [ErrNoQuorum] or [ErrWaiting].
//   - The answer to a change says that all nodes have it. If this node is cut off after that, the others have made the change.
//     A change without an answer may be made or not: clients get [ErrLost]. On a C daemon the answer comes as soon as this node has
//     made the change, and a node that is cut off in that moment may lose it.
//   - The state lives as long as one of the members. With "durable: yes" in the service's section it is on disk too.
//   - If fencing is configured, a partition makes no change until the absent nodes are fenced; see docs/fencing.md.
//   - A method that takes 15 s counts as hung, and the daemon restarts the process.
//
// docs/replication.md has the guarantees in full, and their limits.
//
// # Quorum providers
//
// A [QuorumProvider] decides which part of a broken cluster goes on. It has no state that others share, and
// no clients. Its name is quorum.provider in corosync.conf:
//
//	provider := component.QuorumProvider{Version: "1", Decide: func(m component.Membership) error {
//		if !slices.Contains(m.Members, 1) {
//			return errors.New("node 1 is not here")
//		}
//		return nil
//	}}
//	err := provider.Run(component.Signals())
//
// Directory example/arbiter has a useful one. It needs our daemon.
//
// # Replacing a service
//
// "corosync-cfgtool --replace kv FILE" starts another version beside the running one. The new one
// gets the state, then the clients move over. They notice a pause. A live upgrade of the daemon does
// the same for each service whose executable has changed.
//
// If the new version refuses the snapshot, the old one keeps serving and corosync-cfgtool prints the
// reason. Encode the state with package snapshot, and implement [Versioned] when its format changes.
//
// The daemons may be those of corosync 3 too: a service is a member of a process group like any
// other. Without our daemon, start it by hand or with systemd.
package component
