package format

import (
	_ "embed"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
)

//go:embed schema.txt
var schema string

// dimensions are the counts for "per". Those of AMF follow from amfConfiguration.
var dimensions = map[string]uint64{"priority": 4, "node": 2, "group": 1, "unit": 2, "component": 1, "si": 1, "csi": 1}

// decoder interprets the schema. It shares no code with the services.
type decoder struct {
	t    *testing.T
	data []byte
}

// decode renders data as a record of the schema.
func decode(t *testing.T, record string, data []byte) string {
	d := decoder{t, data}
	text := d.record(record)
	if len(d.data) > 0 {
		t.Fatalf("%s has %d bytes that are not in schema.txt", record, len(d.data))
	}
	return text
}

func (d *decoder) record(name string) string {
	_, body, ok := strings.Cut(schema, "\n"+name+"\n")
	if !ok {
		d.t.Fatalf("schema.txt has no record %q", name)
	}
	body, _, _ = strings.Cut(body, "\n\n")
	var fields []string
	values := map[string]string{}
	for line := range strings.Lines(body) {
		line, condition, conditional := strings.Cut(strings.TrimSpace(line), " if ")
		selector, cases, _ := strings.Cut(condition, "=")
		if conditional && !slices.Contains(strings.Split(cases, ","), values[selector]) {
			continue
		}
		words := strings.Fields(line)
		values[words[0]] = d.value(words[1:])
		fields = append(fields, words[0]+"="+values[words[0]])
	}
	return "{" + strings.Join(fields, " ") + "}"
}

func (d *decoder) value(typ []string) string {
	switch typ[0] {
	case "uint":
		return fmt.Sprint(d.uint())
	case "int":
		return fmt.Sprint(int64(d.uint()))
	case "bool":
		return fmt.Sprint(d.uint() != 0)
	case "byte":
		return fmt.Sprint(d.take(1)[0])
	case "u64":
		return fmt.Sprint(binary.LittleEndian.Uint64(d.take(8)))
	case "bytes":
		return fmt.Sprintf("%+.40q", d.take(d.uint()))
	case "rest":
		return fmt.Sprintf("%x", d.take(uint64(len(d.data))))
	case "list", "optional":
		return d.repeat(d.uint(), typ[1:])
	case "list64":
		return d.repeat(binary.LittleEndian.Uint64(d.take(8)), typ[1:])
	case "per":
		return d.repeat(dimensions[typ[1]], typ[2:])
	}
	return d.record(typ[0])
}

func (d *decoder) repeat(count uint64, typ []string) string {
	var elements []string
	for range count {
		elements = append(elements, d.value(typ))
	}
	return fmt.Sprint(elements)
}

func (d *decoder) uint() uint64 {
	v, n := binary.Uvarint(d.data)
	d.take(uint64(max(n, 1)))
	return v
}

func (d *decoder) take(n uint64) []byte {
	if n > uint64(len(d.data)) {
		d.t.Fatal("the data are shorter than schema.txt says")
	}
	taken := d.data[:n]
	d.data = d.data[n:]
	return taken
}
