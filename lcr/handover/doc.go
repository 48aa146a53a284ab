// Package handover transfers the state and the descriptors of a process to its successor in a live upgrade. The daemon and the
// service host both use it. [State] is the codec, and [Socket] the transport.
//
// A component describes its state once, for both directions:
//
//	func (e *Engine) Hand(s *handover.State) { s.Value("engine", e) }
//
// [State.Value] transfers a value with everything it refers to, except functions, channels and interfaces. Struct tags give the names
// on the wire, so that Go identifiers are free to change:
//
//	handover:"name"           required: both processes must have it
//	handover:"name,optional"  a process that does not know it skips it; if it is missing, the receiver keeps its own value
//	handover:"name,retired"   read if present, as the input of a migration; never written
//	handover:",inline"        the fields of this struct count as fields of the outer one
//	handover:"-"              not transferred
//
// A field without a tag is required under its Go name. In this module the schema test does not accept that.
//
// The receiver calls [Open], restores its components, and calls [State.Finish]. After any error it must exit and leave the sender
// running. docs/handover-format.md specifies the encoding and how to change it; schema.txt lists all parts and fields.
package handover
