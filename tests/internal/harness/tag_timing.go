//go:build timing

package harness

func init() { tags = append(tags, "timing") }
