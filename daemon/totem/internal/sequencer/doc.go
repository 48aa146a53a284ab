// Package sequencer decides who assigns sequence numbers while the load is light, so that senders need not wait for the token.
// docs/token-shortcuts.md has the design, and sequencer.pml its model. The package is pure, and its state lasts for one ring.
//
// [Right] alone keeps the numbers unique, and [Receipts] keeps a minority from delivering.
// [Sender] and [Traffic] affect only latency and flow control.
package sequencer
