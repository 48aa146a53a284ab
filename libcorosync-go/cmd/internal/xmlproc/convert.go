package xmlproc

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// XML treats these as spaces in an attribute. A line feed would also start another statement.
var spaces = strings.NewReplacer("\n", " ", "\r", " ", "\t", " ")

type converter struct {
	out      strings.Builder
	depth    int // open elements, with the root
	rootSeen bool
}

// convert turns elements into sections and attributes into keys.
func convert(document []byte, warn func(string)) (string, error) {
	decoder := xml.NewDecoder(transform.NewReader(bytes.NewReader(document), unicode.BOMOverride(transform.Nop)))
	decoder.CharsetReader = decodeCharset
	var c converter
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return c.finish()
		} else if err != nil {
			return "", err
		}
		line, _ := decoder.InputPos()
		switch t := token.(type) {
		case xml.StartElement:
			err = c.open(t)
		case xml.EndElement:
			if c.depth--; c.depth > 0 {
				err = c.line("}")
			}
		case xml.CharData:
			if len(bytes.TrimSpace(t)) > 0 {
				warn(fmt.Sprintf("line %d: text is ignored; write a key as an attribute", line))
			}
		}
		if err != nil {
			return "", fmt.Errorf("line %d: %w", line, err)
		}
	}
}

func decodeCharset(name string, r io.Reader) (io.Reader, error) {
	switch strings.ToLower(name) {
	case "utf8", "us-ascii", "ascii", "utf-16", "utf-16le", "utf-16be": // the byte-order mark has selected UTF-16
		return r, nil
	case "iso-8859-1", "latin1", "windows-1252":
		return charmap.Windows1252.NewDecoder().Reader(r), nil
	}
	return nil, errors.New("unsupported encoding; use UTF-8, UTF-16 or ISO-8859-1")
}

func (c *converter) open(element xml.StartElement) error {
	switch name := element.Name.Local; {
	case c.depth > 0:
		c.out.WriteByte('\n')
		if err := c.line(name + " {"); err != nil {
			return err
		}
	case c.rootSeen || name != "corosync":
		return fmt.Errorf("found <%.40s>, but a file has one root element, <corosync>", name)
	}
	c.rootSeen = true
	c.depth++
	return c.keys(element.Attr)
}

func (c *converter) keys(attributes []xml.Attr) error {
	seen := map[string]bool{}
	for _, a := range attributes {
		name := a.Name.Local
		switch {
		case a.Name.Space != "" || name == "xmlns": // such as the location of a schema
			continue
		case seen[name]:
			return fmt.Errorf("attribute %s is repeated", name)
		case strings.Contains(a.Value, "{"):
			return fmt.Errorf(`attribute %.40s: a value in corosync.conf cannot contain "{"`, name)
		}
		seen[name] = true
		if err := c.line(name + ": " + spaces.Replace(a.Value)); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) line(text string) error {
	text = strings.Repeat("    ", c.depth-1) + text
	switch {
	case len(text) > braceconf.CorosyncMaxLine:
		return fmt.Errorf("a line of corosync.conf is limited to %d bytes, with its indentation", braceconf.CorosyncMaxLine)
	case c.out.Len() > braceconf.MaxSize:
		return fmt.Errorf("the result: %w", braceconf.ErrTooLarge)
	}
	c.out.WriteString(text + "\n")
	return nil
}

func (c *converter) finish() (string, error) {
	if !c.rootSeen {
		return "", errors.New("no <corosync> element")
	}
	if _, err := braceconf.Parse(c.out.String(), braceconf.Corosync); err != nil {
		return "", fmt.Errorf("the result is invalid: %w", err)
	}
	return c.out.String(), nil
}
