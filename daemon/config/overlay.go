package config

// WithFiles returns an Env in which some files have other content. It remembers what it has read and resolved, so it
// serves one reading of a configuration.
func WithFiles(env Env, files map[string][]byte) Env {
	r := newRemember(env)
	for path, data := range files {
		r.files[path] = fileAnswer{data: data}
	}
	return r
}
