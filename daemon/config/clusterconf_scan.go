package config

import (
	"bytes"
	"strings"
)

// IsClusterConf reports whether a file is XML, and therefore no corosync.conf.
func IsClusterConf(text []byte) bool {
	text, _ = fromUTF16(text[:min(len(text), maxXMLSize)])
	return bytes.HasPrefix(bytes.TrimLeft(text, "\ufeff \t\r\n"), []byte("<"))
}

// ScanClusterConf is [Scan] for a cluster.conf. It returns the root element, with attributes as keys and children as
// sections, and the statements of the equivalent corosync.conf. Both are empty if the XML is malformed.
func ScanClusterConf(file string, text []byte) (cluster Statement, equivalent []Statement, err error) {
	root, errs := parseXML(file, text)
	if len(errs) > 0 {
		return Statement{}, nil, errs
	}
	c := clusterConf{loader: newLoader(file, nil, nil)}
	c.translate(root)
	return root.statement(), c.root.statements(), c.errs.err()
}

func (e *element) statement() Statement {
	s := Statement{Name: e.name, Line: e.line, End: e.line, Section: true}
	for _, a := range e.attrs {
		s.Body = append(s.Body, Statement{Name: a.Name.Local, Value: a.Value, Line: e.line, End: e.line})
	}
	for _, child := range e.children {
		s.Body = append(s.Body, child.statement())
	}
	return s
}

func (s *section) statements() []Statement {
	list := make([]Statement, len(s.items))
	for i, it := range s.items {
		list[i] = Statement{Name: it.key, Value: it.value, Line: it.line, End: it.line, Section: it.sub != nil}
		if it.sub != nil {
			list[i].Name, list[i].Body = strings.TrimPrefix(it.sub.path, s.path+"."), it.sub.statements()
		}
	}
	return list
}
