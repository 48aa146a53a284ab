// Package census asks the daemons where a service runs or has its files, which its process group cannot show.
package census
