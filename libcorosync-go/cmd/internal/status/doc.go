// Package status is the tool corosync-status: one view of the whole cluster, from any of its nodes.
//
//	Source   asks all nodes through the cluster, and makes a [Cluster] of their answers
//	services what programs keep in the SA Forum services
//	check    findings: what will hurt, why, and what to do
//	severity ranks them; mute and plugin build on that
//	incidents, stop, bundle: the history, --ok-to-stop and --bundle
//	predict  votequorum's decision after a failure; tolerance and stop build on that
//	text     the view as tables; live shows them again and again
//	web      the same as a page
package status
