package health

// examineBehind reports a node that cannot catch up with a change of corosyncctl.
func examineBehind(cause string) []finding {
	if cause == "" {
		return nil
	}
	return []finding{{"config-behind", cause,
		"It runs with older settings, and stays out of the cluster if its nodelist lacks a member.",
		"Remove that cause. The node retries every few seconds."}}
}
