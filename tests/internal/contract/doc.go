// Package contract checks a run against the rules for evictions and commits, with T = token and D = token + consensus:
//
//   - Faults below T evict nobody, however often they occur. Nor do one or two faults below D.
//   - A healthy majority keeps its members and its quorum.
//   - It evicts a node that stalls it for D, or repeatedly for more than T.
//   - After a first or second eviction, a node returns soon after its fault has ended. Further returns become rarer.
//   - No commit is lost that plain Totem would have kept or refused, and nothing has two owners.
//
// All tolerances are in allowances.go.
package contract
