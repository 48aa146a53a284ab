//go:build vm

package harness

func init() { tags = append(tags, "vm") }
