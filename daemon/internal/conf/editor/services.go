package editor

import (
	"slices"
	"strings"
)

func (e entry) isService(name string) bool {
	return e.Section && e.path == "service" && e.value("name") == name
}

// selectService gives the sections of a service, and their keys, the paths service.NAME and service.NAME.KEY.
func (f *file) selectService(name string) {
	selected := false
	for i, e := range f.entries {
		if !strings.HasPrefix(e.path, "service.") {
			selected = e.isService(name)
		}
		if selected {
			f.entries[i].path = "service." + name + strings.TrimPrefix(e.path, "service")
		}
	}
}

// AddService adds a section for a service, unless there is one.
func AddService(text []byte, name string) ([]byte, error) {
	f, err := parse(text)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(f.entries, func(e entry) bool { return e.isService(name) }) {
		f.insert(entry{}, f.wrap("service", []string{"name: " + name}))
	}
	return f.text()
}

// RemoveService deletes the sections of a service.
func RemoveService(text []byte, name string) ([]byte, error) {
	f, err := parse(text)
	if err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(f.entries) {
		if e.isService(name) {
			f.remove(e)
		}
	}
	return f.text()
}
