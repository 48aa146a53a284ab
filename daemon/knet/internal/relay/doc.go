// Package relay decides whether the messages to one host take the direct path or pass through a third node.
//
//	           direct path fails             a probe is answered
//	direct ------------------------> search ---------------------> relayed
//	   ^                               |  ^                          | |
//	   |      direct path answers      |  '--- the relay is silent --' |
//	   +-------------------------------'                               |
//	   '------------ direct path has worked for the hold time ---------'
//
// Paths are tested from end to end, and only on demand, so a healthy network carries no extra packet and there is no
// routing state to converge. The package is pure: the owner reports the time and sends the probes.
//
// Invariants:
//
//   - A relay is used only after a probe has passed through it in both directions.
//   - A working relay is not exchanged for another one.
//   - A relay that stops answering never keeps traffic from a working direct path.
package relay
