package config

import "github.com/corosync-go/corosync/lcr/handover"

// Hand saves the configuration that is in force, which the file may not have any more, or restores it.
func (c *Config) Hand(s *handover.State, env Env) {
	if s.Value("config", c); !s.Saving() {
		c.env = env
	}
}
