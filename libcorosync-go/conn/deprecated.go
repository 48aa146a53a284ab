package conn

// CoroService returns the coroipc service number that carries the 3.x messages of a service.
//
// Deprecated: [Dial] selects the number. To call coroipc directly, add the ipcmsg service number to coroipc.Service3x.
func CoroService(service string) (int, error) { return coroService(service) }
