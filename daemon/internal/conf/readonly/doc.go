// Package readonly defines what read-only clients may see of cmap, and how much they may consume. The IPC server and
// the engines enforce it. Which requests they may send is marked in each engine's table, with service.LibFunc.ReadOnly.
package readonly
