package config

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// ParseClusterConf reads cluster.conf, the file of Red Hat's cluster suite (cman). It becomes the sections that corosync.conf would
// have, and they become keys in the same way. uidgid.d and service.d are those beside corosync.conf. Errors are those of ParseFile.
func ParseClusterConf(path string, env Env, m *icmap.Map) (Origin, error) {
	text, err := env.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("Can't read file %s: %s", path, reason(err))
	}
	l := newLoader(path, env, m)
	if l.clusterConf(text); l.errs.err() != nil {
		return nil, l.errs.err()
	}
	l.element = ""
	return l.origin, l.directories(filepath.Dir(DefaultPath))
}

func (l *loader) clusterConf(text []byte) {
	root, errs := parseXML(l.file, text)
	if l.errs = errs; len(errs) > 0 {
		return
	}
	c := clusterConf{loader: l}
	c.translate(root)
	if len(l.errs) == 0 {
		l.walk(&c.root, "")
		c.publish(root)
	}
}

// element is one of an XML file. Text between elements means nothing in cluster.conf.
type element struct {
	name     string
	line     int
	attrs    []xml.Attr
	children []*element
}

// attr returns the value of an attribute, "" if it is missing.
func (e *element) attr(name string) string {
	for _, a := range e.attrs {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// child returns the first child of a name, or an empty one.
func (e *element) child(name string) *element {
	for _, c := range e.children {
		if c.name == name {
			return c
		}
	}
	return &element{name: name, line: e.line}
}

// maxXMLDepth is deeper than any cluster.conf.
const maxXMLDepth = 32

// parseXML reads elements and their attributes.
func parseXML(file string, text []byte) (*element, Errors) {
	var errs Errors
	fail := func(line int, format string, args ...any) (*element, Errors) {
		errs.add(Pos{file, line}, format, args...)
		return nil, errs
	}
	if len(text) > maxXMLSize {
		return fail(1, "file too large; the limit is %d MiB", maxXMLSize>>20)
	}
	d := newXMLDecoder(text)
	top := &element{}
	stack := []*element{top}
	for {
		line, _ := d.InputPos()
		token, err := d.Token()
		var syntax *xml.SyntaxError
		switch {
		case errors.Is(err, io.EOF):
			if len(top.children) != 1 {
				return fail(line, "the file has %d root elements, but must have exactly one, <cluster>", len(top.children))
			}
			if e := top.children[0]; e.name != "cluster" {
				return fail(e.line, "the root element is <%s>, but must be <cluster>", e.name)
			}
			return top.children[0], nil
		case errors.As(err, &syntax):
			return fail(syntax.Line, "XML: %s", xmlProblem(syntax.Msg))
		case err != nil:
			return fail(line, "%v", err)
		}
		switch t := token.(type) {
		case xml.StartElement:
			if len(stack) > maxXMLDepth {
				return fail(line, "<%s>: elements are nested more than %d deep", t.Name.Local, maxXMLDepth)
			}
			e := &element{name: t.Name.Local, line: line, attrs: t.Attr}
			around := stack[len(stack)-1]
			around.children = append(around.children, e)
			stack = append(stack, e)
		case xml.EndElement:
			stack = stack[:len(stack)-1]
		}
	}
}

// xmlProblem removes the quotation from the errors that an unescaped & or quote in a password causes.
func xmlProblem(message string) string {
	for _, problem := range []string{"invalid character entity", "invalid XML name"} {
		if strings.HasPrefix(message, problem) {
			return problem
		}
	}
	return message
}

// clusterConf makes the sections.
type clusterConf struct {
	*loader
	root section
}

// open adds a section that stands for an element.
func (s *section) open(name string, e *element) *section {
	sub := &section{path: clip(s.join(name), icmap.KeyMaxLen), end: e.line, element: e.name}
	s.items = append(s.items, item{line: e.line, element: e.name, sub: sub})
	return sub
}

// put adds a key, unless it has no value.
func (s *section) put(e *element, key, value string) {
	if value != "" {
		s.items = append(s.items, item{line: e.line, element: e.name, key: key, value: strings.TrimSpace(value)})
	}
}

// copy adds all attributes as keys, and all children as sections.
func (s *section) copy(e *element) {
	for _, a := range e.attrs {
		key := a.Name.Local
		if s.path == "totem.interface" && key == "ringnumber" {
			key = "linknumber" // its name before 3.0
		}
		s.put(e, key, a.Value)
	}
	for _, c := range e.children {
		s.open(c.name, c).copy(c)
	}
}

// want reports an attribute that is missing.
func (c *clusterConf) want(e *element, name string) string {
	v := e.attr(name)
	if v == "" {
		c.element = e.name
		c.fail(e.line, "the attribute %s is missing", name)
	}
	return v
}

// copied are the elements that have the keys of a section of corosync.conf as attributes. Others belong to other programs, and
// are skipped.
var copied = []string{"logging", "uidgid", "system", "resources", "service"}

func (c *clusterConf) translate(root *element) {
	cman := root.child("cman")
	links := c.nodes(root.child("clusternodes"))
	c.totem(root, cman, links)

	quorum := c.root.open("quorum", cman)
	quorum.put(cman, "provider", Votequorum)
	if disk := quorumDisk(root); disk != nil {
		c.quorumDevice(quorum, root, disk)
	} else if two := cman.attr("two_node"); two == "1" {
		quorum.put(cman, "two_node", two) // cman wants expected_votes to be 1 then, and votequorum wants the truth
	} else {
		quorum.put(cman, "expected_votes", cman.attr("expected_votes"))
	}
	quorum.copy(root.child("quorum"))

	for _, e := range root.children {
		if slices.Contains(copied, e.name) {
			c.root.open(e.name, e).copy(e)
		}
	}
}

// link has what altname elements and cman say about one link.
type link struct {
	from        *element
	port, mcast string
}

// nodes makes the nodelist, and returns the links.
func (c *clusterConf) nodes(list *element) []link {
	links := []link{{from: list}}
	nodelist := c.root.open("nodelist", list)
	for _, e := range list.children {
		if e.name != "clusternode" {
			continue
		}
		node := nodelist.open("node", e)
		name := c.want(e, "name")
		node.put(e, "name", name)
		node.put(e, "ring0_addr", name)
		node.put(e, "nodeid", c.want(e, "nodeid"))
		node.put(e, "quorum_votes", e.attr("votes"))
		n := 0
		for _, alt := range e.children {
			if alt.name != "altname" {
				continue
			}
			if n++; n >= MaxLinks {
				c.element = alt.name
				c.fail(alt.line, "a node has more than %d links", MaxLinks)
				break
			}
			node.put(alt, fmt.Sprintf("ring%d_addr", n), c.want(alt, "name"))
			if n == len(links) {
				links = append(links, link{from: alt, port: alt.attr("port"), mcast: alt.attr("mcast")})
			}
		}
	}
	if len(nodelist.items) == 0 {
		c.element = "cluster"
		c.fail(list.line, "there is no <clusternode> in <clusternodes>")
	}
	return links
}

// cmanTokenMs is cman's default token timeout.
const cmanTokenMs = 10000

// totem makes the section of that name. The timeouts are cman's: clusters were built with them in mind.
func (c *clusterConf) totem(root, cman *element, links []link) {
	e := root.child("totem")
	s := c.root.open("totem", e)
	s.put(root, "version", "2")
	s.put(root, "cluster_name", c.want(root, "name"))
	s.put(root, "config_version", c.want(root, "config_version"))
	for _, d := range [][2]string{{"token", strconv.Itoa(cmanTokenMs)}, {"token_coefficient", "0"}, {"token_retransmits_before_loss_const", "20"}, {"join", "60"}} {
		s.put(e, d[0], d[1])
	}
	if key := cman.attr("keyfile"); key != "" {
		s.put(cman, "keyfile", key)
		s.put(cman, "secauth", "on")
	}
	links[0].port, links[0].mcast = cman.attr("port"), cman.child("multicast").attr("addr")
	transport, broadcast := cman.attr("transport"), cman.attr("broadcast")
	if transport == "udpb" {
		transport, broadcast = string(UDP), "yes"
	}
	if transport == "" && (links[0].mcast != "" || broadcast == "yes") {
		transport = string(UDP)
	}
	if len(links) > 1 || cman.attr("keyfile") != "" {
		transport = string(Knet) // the others have one link, and no encryption
	}
	if allowed := []string{"", "udp", "udpu", "knet"}; !slices.Contains(allowed, transport) {
		c.element = cman.name
		c.fail(cman.line, "unsupported transport %q: must be udp, udpb, udpu or knet", transport)
	}
	if transport != string(UDP) {
		broadcast = ""
	}
	for n, l := range links {
		if transport != string(UDP) {
			l.mcast = ""
		}
		if l.port == "" && l.mcast == "" && (n > 0 || broadcast == "") {
			continue
		}
		i := s.open("interface", l.from)
		i.put(l.from, "linknumber", strconv.Itoa(n))
		i.put(l.from, "mcastport", l.port)
		i.put(l.from, "mcastaddr", l.mcast)
		if n == 0 {
			i.put(cman, "broadcast", broadcast)
		}
	}
	s.copy(e)
	s.put(cman, "transport", transport)
}
