//go:build system

package harness

func init() { tags = append(tags, "system") }
