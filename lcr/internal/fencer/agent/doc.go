// Package agent runs fence agents. An agent may print its credentials in any form, so its output goes to a file that only
// root can read, and never into an error.
package agent
