//go:build cluster

package harness

func init() { tags = append(tags, "cluster") }
