// Package openais serves programs that are linked with the libraries of openais 1.1.4 (libSaLck.so.3 and the others).
//
//	program -> libSaLck -> daemon -> plugin -> Host -> component.Server -> the same state on all nodes
//
// It translates: the messages are those of openais, and the states are in lcr/internal/saf. [Host] has what the services
// have in common, and each service has a file.
//
// All of it runs while the state stands still (component.Server.Do), so there are no locks of its own.
package openais
