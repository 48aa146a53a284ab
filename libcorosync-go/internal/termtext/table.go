package termtext

import (
	"bytes"
	"io"
	"slices"
	"strings"
)

const (
	gap = 2
	// narrowest is the width up to which a cell is not wrapped. It keeps a date with its time, and a number with its unit.
	narrowest = 20
)

// Table aligns lines of tab-separated cells, the first of which has the headings.
//
// If the rows are too wide, long cells are wrapped. If that is not enough, the table is split into several, each of which
// repeats the key columns. If not even one column fits beside the keys, each row becomes a list of labelled values.
type Table struct {
	// Keys is the number of leading columns that identify a row. The default is 1.
	Keys int

	out   io.Writer
	width int
	text  bytes.Buffer
}

// NewTable returns a table that Flush writes to out.
func NewTable(out io.Writer, width int) *Table { return &Table{Keys: 1, out: out, width: width} }

// Write adds rows. It never fails.
func (t *Table) Write(p []byte) (int, error) { return t.text.Write(p) }

// Flush writes the table.
func (t *Table) Flush() error {
	var rows [][]string
	for line := range strings.Lines(t.text.String()) {
		rows = append(rows, strings.Split(strings.TrimSuffix(line, "\n"), "\t"))
	}
	t.text.Reset()
	_, err := io.WriteString(t.out, t.layout(rows))
	return err
}

func (t *Table) layout(rows [][]string) string {
	columns := measure(rows)
	if t.width == 0 {
		return render(rows, columns)
	}
	keys := columns[:min(t.Keys, len(columns))]
	var parts []string
	part := slices.Clone(keys)
	for _, c := range columns[len(keys):] {
		if leastWidth(keys)+gap+c.least > t.width {
			return t.records(rows)
		}
		if leastWidth(part)+gap+c.least > t.width {
			parts, part = append(parts, render(rows, t.shrink(part))), slices.Clone(keys)
		}
		part = append(part, c)
	}
	return strings.Join(append(parts, render(rows, t.shrink(part))), "\n")
}

// column needs width to show each cell on one line, and least if cells are wrapped.
type column struct{ index, width, least int }

func measure(rows [][]string) (columns []column) {
	for _, row := range rows {
		for i, cell := range row {
			if i == len(columns) {
				columns = append(columns, column{index: i})
			}
			c := &columns[i]
			c.width = max(c.width, Length(cell))
			for word := range strings.SplitSeq(cell, " ") {
				c.least = max(c.least, Length(word), min(c.width, narrowest))
			}
		}
	}
	return columns
}

func leastWidth(columns []column) int {
	sum := -gap
	for _, c := range columns {
		sum += gap + c.least
	}
	return sum
}

// shrink shares the spare width evenly among the columns that can use it.
func (t *Table) shrink(columns []column) []column {
	for spare, grown := t.width-leastWidth(columns), true; grown; {
		grown = false
		for i := range columns {
			if c := &columns[i]; spare > 0 && c.least < c.width {
				c.least, spare, grown = c.least+1, spare-1, true
			}
		}
	}
	for i := range columns {
		columns[i].width = columns[i].least
	}
	return columns
}

func render(rows [][]string, columns []column) string {
	var b strings.Builder
	for _, row := range rows {
		var lines []string
		start := 0
		for _, c := range columns {
			if c.index >= len(row) {
				break
			}
			for i, text := range wrap(row[c.index], c.width) {
				if i == len(lines) {
					lines = append(lines, "")
				}
				lines[i] += strings.Repeat(" ", start-Length(lines[i])) + text
			}
			start += c.width + gap
		}
		b.WriteString(strings.Join(lines, "\n") + "\n")
	}
	return b.String()
}

func (t *Table) records(rows [][]string) string {
	var records []string
	for _, row := range rows[1:] {
		var b strings.Builder
		for i, cell := range row {
			if i < len(rows[0]) {
				cell = rows[0][i] + ": " + cell
			}
			b.WriteString(Paragraph("", cell, t.width))
		}
		records = append(records, b.String())
	}
	return strings.Join(records, "\n")
}
