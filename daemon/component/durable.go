package component

// configuredDurability returns "yes" or "no". A process reads this setting once, when it starts.
func (s *Supervisor) configuredDurability(c *component) string {
	if value, _ := s.cfg.DB.GetString("service." + c.Name + ".durable"); value == "yes" {
		return value
	}
	return "no"
}

// PendingDurability returns the running services that are not durable although they are configured to be, and those
// that still are although they no longer are configured to be.
func (s *Supervisor) PendingDurability() (notYet, still []string) {
	for _, c := range s.list {
		p := c.current
		if p == nil || !p.Ready || c.leaving {
			continue
		}
		// Durability and the watchdog came with the same release of the component package.
		effective := p.Durable == "yes" && p.HandsOver
		switch configured := s.configuredDurability(c) == "yes"; {
		case configured && !effective:
			notYet = append(notYet, c.Name)
		case effective && !configured:
			still = append(still, c.Name)
		}
	}
	return notYet, still
}
