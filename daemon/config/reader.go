package config

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// EnvInterfaces is the environment variable that names the readers of the configuration, with colons between them. corosync 1.x
// has it; 3.1 reads corosync.conf only.
const EnvInterfaces = "COROSYNC_DEFAULT_CONFIG_IFACE"

// ReadFunc reads a configuration into m.
type ReadFunc func(path string, env Env, m *icmap.Map) (Origin, error)

// Reader is the type of New of the components that read a configuration.
type Reader struct {
	// File is read if the command line names none. The environment variable FileEnv can name another one. A reader without File
	// reads none: it adds to what others have read.
	File, FileEnv string
	Read          ReadFunc
}

// DefaultInterface is the name of the component that reads corosync.conf.
const DefaultInterface = "corosync_parser"

// The readers. The names of their components are those of 1.x, see daemon/node.
var (
	CorosyncConf = Reader{File: DefaultPath, Read: ParseFile}
	ClusterConf  = Reader{File: "/etc/cluster/cluster.conf", FileEnv: "COROSYNC_CLUSTER_CONFIG_FILE", Read: ParseClusterConf}
	// CmanPreconfig makes sections of corosync.conf out of cluster.conf in 1.x. Here ClusterConf has done it already.
	CmanPreconfig = Reader{Read: nothing}
	OpenAIS       = Reader{Read: addOpenAIS}
)

func nothing(string, Env, *icmap.Map) (Origin, error) { return nil, nil }

// addOpenAIS loads the services of openais that are installed. The experimental one, amf, has to be named in a service section.
func addOpenAIS(_ string, _ Env, m *icmap.Map) (Origin, error) {
	for _, name := range []string{"clm", "evt", "ckpt", "msg", "lck", "tmr"} {
		if key := "service.openais_" + name + ".program"; !m.Has(key) {
			if err := m.SetString(key, ""); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// Combine makes one reader of those that interfaces names, which is a value of EnvInterfaces.
func Combine(interfaces string, readers map[string]Reader) (Reader, error) {
	if interfaces == "" {
		interfaces = DefaultInterface
	}
	refuse := func(why string) (Reader, error) {
		return Reader{}, fmt.Errorf("%s is %q: %s. It must be a colon-separated list of: %s", EnvInterfaces, interfaces, why,
			strings.Join(slices.Sorted(maps.Keys(readers)), ", "))
	}
	var all Reader
	var list []Reader
	for name := range strings.SplitSeq(interfaces, ":") {
		r, ok := readers[name]
		switch {
		case !ok:
			return refuse(fmt.Sprintf("unknown configuration reader %q", name))
		case r.File != "" && all.File != "":
			return refuse("more than one reader uses a configuration file")
		case r.File != "":
			all.File, all.FileEnv = r.File, r.FileEnv
		}
		list = append(list, r)
	}
	if all.File == "" {
		return refuse("no reader uses a configuration file")
	}
	all.Read = func(path string, env Env, m *icmap.Map) (Origin, error) {
		origin := make(Origin)
		for _, r := range list {
			o, err := r.Read(path, env, m)
			if err != nil {
				return nil, err
			}
			maps.Copy(origin, o)
		}
		return origin, nil
	}
	return all, nil
}

// Path is the file to read if the command line names none.
func (r *Reader) Path() string {
	if r.FileEnv != "" {
		if path := os.Getenv(r.FileEnv); path != "" {
			return path
		}
	}
	return r.File
}
