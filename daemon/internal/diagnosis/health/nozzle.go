package health

func examineNozzle(failure string) []finding {
	if failure == "" {
		return nil
	}
	return []finding{{"nozzle-failed", "the nozzle section is not in effect: " + failure,
		"The device is missing, or has its previous settings.", "Remove the cause, then run corosync-cfgtool -R."}}
}
