package braceconf

import (
	"errors"
	"iter"
	"strings"
)

const convertUTF16 = "convert it with: iconv -f UTF-16 -t UTF-8"

// Lines yields the lines of a text with their terminators, and without a leading byte-order mark.
func Lines(text string) iter.Seq[string] { return strings.Lines(strings.TrimPrefix(text, "\ufeff")) }

// CheckEncoding explains how to convert a text that is in UTF-16, or whose lines end with carriage returns only.
func CheckEncoding(text string) error {
	switch {
	case strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff"):
		return errors.New("the file is encoded in UTF-16; " + convertUTF16)
	case strings.Count(text, "\r") > 1 && !strings.Contains(strings.TrimRight(text, "\r\n"), "\n"):
		return errors.New(`lines end with a carriage return only, so the file is read as one line; convert it with: tr '\r' '\n'`)
	}
	return nil
}

// decode applies a dialect's rules for encodings. corosync.conf has none, so that its errors are upstream's.
func (d Dialect) decode(text string) (string, error) {
	switch {
	case len(text) > MaxSize:
		return "", ErrTooLarge
	case d == Fence && strings.Contains(text, "\x00"):
		return "", errors.New("the file has NUL bytes, as in UTF-16; " + convertUTF16)
	case d == Fence:
		return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n"), nil
	case d == AMF:
		return text, CheckEncoding(text)
	}
	return text, nil
}
