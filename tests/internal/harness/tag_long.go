//go:build long

package harness

func init() { tags = append(tags, "long") }
