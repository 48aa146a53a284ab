package health

import "strings"

// examineDurability takes the services whose option durable has not taken effect.
func examineDurability(notYet, still []string) []finding {
	var problems []string
	consequence := "Changes are still written to disk."
	if len(notYet) > 0 {
		problems = append(problems, "configured as durable, but running in memory: "+strings.Join(notYet, ", "))
		consequence = "A restart of all nodes can lose acknowledged changes."
	}
	if len(still) > 0 {
		problems = append(problems, "no longer configured as durable, but still running so: "+strings.Join(still, ", "))
	}
	if len(problems) == 0 {
		return nil
	}
	return []finding{{"durability-pending", strings.Join(problems, "; "), consequence,
		"Run corosyncctl service replace NAME. If that does not help, rebuild the component with a current library."}}
}
