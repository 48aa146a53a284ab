package editor

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var keySyntax = regexp.MustCompile(`^[\w/-]+(\.[\w/-]+)*$`)

// Get returns the effective value of a key. A text with a syntax error has no keys.
func Get(text []byte, key string) (string, bool) {
	f, path, err := resolve(text, key)
	if err != nil {
		return "", false
	}
	e, ok := f.last(path)
	return e.Value, ok && !e.Section
}

// Setting is a key with a value.
type Setting struct{ Key, Value string }

// Settings returns all keys in file order. Those of a node have the form node.ID.KEY, so they do not depend on its position.
func Settings(text []byte) (list []Setting) {
	f, err := parse(text)
	if err != nil {
		return nil
	}
	nodes := map[string]string{}
	for _, n := range f.nodes {
		nodes[n.path] = "node." + n.value("nodeid")
	}
	for _, e := range f.entries {
		if parent, name := split(e.path); nodes[parent] != "" {
			e.path = join(nodes[parent], name)
		}
		if !e.Section {
			list = append(list, Setting{e.path, e.Value})
		}
	}
	return list
}

// Set changes the last occurrence of a key, or adds the key and any missing sections.
func Set(text []byte, key, value string) ([]byte, error) {
	f, path, err := resolve(text, key)
	if err != nil {
		return nil, err
	}
	value = strings.Trim(value, " \t")
	if err := checkValue(key, value); err != nil {
		return nil, err
	}
	switch e, ok := f.last(path); {
	case e.Section || !strings.Contains(path, "."):
		return nil, fmt.Errorf("%s is not the full name of a key, such as totem.token", key)
	case ok:
		f.replace(e, value)
	default:
		parent, name := split(path)
		if err := f.add(parent, []string{name + ": " + value}); err != nil {
			return nil, fmt.Errorf("cannot set %s: %w", key, err)
		}
	}
	return f.text()
}

// Unset deletes all occurrences of a key or section. It is not an error if there is none.
func Unset(text []byte, key string) ([]byte, error) {
	f, path, err := resolve(text, key)
	if err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(f.entries) {
		if e.path == path {
			f.remove(e)
		}
	}
	return f.text()
}

// resolve parses a text, and returns the cmap name of a key in it.
func resolve(text []byte, key string) (*file, string, error) {
	f, err := parse(text)
	if err != nil {
		return nil, "", err
	}
	if rest, ok := strings.CutPrefix(key, "node."); ok {
		node, name := split(rest)
		if node == "" {
			return nil, "", fmt.Errorf("%q does not have the form node.NODE.KEY", key)
		}
		n, err := Find(f.nodelist(), node)
		if err != nil {
			return nil, "", err
		}
		key = n.Key(name)
	}
	if !keySyntax.MatchString(key) {
		return nil, "", fmt.Errorf("%q is not a valid key name", key)
	}
	if rest, ok := strings.CutPrefix(key, "service."); ok {
		name, _, _ := strings.Cut(rest, ".")
		f.selectService(name)
	}
	return f, key, nil
}

func split(path string) (parent, name string) {
	i := strings.LastIndexByte(path, '.')
	return path[:max(i, 0)], path[i+1:]
}

func checkValue(key, value string) error {
	if value == "" {
		return fmt.Errorf("the value of %s is empty", key)
	}
	if strings.ContainsFunc(value, func(r rune) bool { return r == '{' || r != '\t' && unicode.IsControl(r) }) {
		return fmt.Errorf("the value of %s contains a line break, a control character or '{'", key)
	}
	return nil
}

// add inserts lines into the section at path, which it creates if necessary.
func (f *file) add(path string, lines []string) error {
	in, exists := f.last(path)
	parent, name := split(path)
	switch {
	case path == "" || in.Section:
		f.insert(in, lines)
		return nil
	case exists:
		return fmt.Errorf("%s is a key, not a section", path)
	case path == nodePath || parent == nodePath:
		return fmt.Errorf("%s is not an entry of the nodelist; use node.NODE.KEY", path)
	case parent == "service":
		return fmt.Errorf("no service section has the name %s", name)
	case selectors[path] != "":
		return fmt.Errorf("select the section, as in %s.%s.KEY", path, strings.ToUpper(selectors[path]))
	case selectors[parent] != "":
		if selector := selectors[parent] + ": " + name; lines[0] != selector {
			lines = append([]string{selector}, lines...)
		}
		parent, name = split(parent)
	}
	return f.add(parent, f.wrap(name, lines))
}
