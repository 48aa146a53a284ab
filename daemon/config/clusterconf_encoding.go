package config

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// fromUTF16 converts an XML file that is in UTF-16, which shows in its first bytes, and returns any other as it is.
func fromUTF16(text []byte) (converted []byte, was bool) {
	order := unicode.BigEndian
	switch string(text[:min(len(text), 2)]) {
	case "\xff\xfe", "<\x00":
		order = unicode.LittleEndian
	case "\xfe\xff", "\x00<":
	default:
		return text, false
	}
	converted, _ = unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(text) // replaces invalid input
	return converted, true
}

// Names of encodings are compared without separators, and in one spelling.
var (
	noSeparators   = strings.NewReplacer("-", "", "_", "", " ", "")
	charsetAliases = strings.NewReplacer("windowscodepage", "cp", "windows", "cp", "ibmcodepage", "cp", "ibm", "cp",
		"latin10", "iso885916", "latin1", "iso88591", "latin2", "iso88592", "latin5", "iso88599", "latin9", "iso885915")
)

func charsetName(name string) string {
	return charsetAliases.Replace(noSeparators.Replace(strings.ToLower(name)))
}

// newXMLDecoder reads a file in the encoding that it declares. The tables of the East Asian ones are left out, because the
// daemon locks its whole executable in memory.
func newXMLDecoder(text []byte) *xml.Decoder {
	text, converted := fromUTF16(text)
	d := xml.NewDecoder(bytes.NewReader(text))
	d.CharsetReader = func(name string, rest io.Reader) (io.Reader, error) {
		// A declaration of UTF-16 that can be read bytewise is left over from a conversion.
		if name = charsetName(name); converted || name == "utf8" || strings.HasPrefix(name, "utf16") {
			return rest, nil
		}
		for _, charset := range charmap.All {
			if charsetName(fmt.Sprint(charset)) == name {
				return charset.NewDecoder().Reader(rest), nil
			}
		}
		if !bytes.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
			return rest, nil
		}
		return nil, errors.New("unsupported encoding; convert the file to UTF-8 with iconv, and declare that")
	}
	return d
}
