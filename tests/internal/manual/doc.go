// Package manual parses the project's Markdown pages, and follows their instructions on a cluster that a test provides.
//
// Instructions are fenced code blocks:
//
//	sh    commands; a first line such as "# On node1, node2" names the nodes that run them
//	text  lines that the preceding commands of the section must print; those commands are repeated until they do
//
// "corosyncctl join -" receives the line that the last invitation has printed.
package manual
