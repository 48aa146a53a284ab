// Package fenceconf validates fence.conf for corosync -t. It runs no agent.
package fenceconf
